import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { gzipSync } from 'node:zlib'
import { imageContents, projectVersion } from './image/image-contents.ts'
import { ImageError } from './image/image-error.ts'
import { type ImageFile, writeTree } from './image/image-file.ts'
import { archiveOf, imageOf, layerOf, type OciImage } from './image/oci-image.ts'
import { parsePlatform, parsePlatforms, platformOfMachine } from './image/platform.ts'
import { projectImages } from './image/project-image.ts'
import { projectRoot } from './run.ts'

const USAGE = `usage: npm run image [-- OPTIONS]

Builds the image of validator, load generator and operator as an archive, without a container engine or a base image. Other
architectures than this machine's need Debian; the Dockerfile builds them anywhere.

  --out FILE    where the archive goes (default: .cache/image/shardnet.tar)
  --name NAME   what a container runtime calls it after the import (default: localhost/shardnet:VERSION)
  --program FILE an image of that one static program, or of a folder's files, instead, with the arguments behind --; needs --name
  --tree FOLDER writes the image's files there instead of an archive: the Dockerfile's way
  --platform P  linux/amd64, linux/arm64, or for an archive both with a comma (default: this machine's)
`

const options = {
  out: { type: 'string', default: join(projectRoot, '.cache', 'image', 'shardnet.tar') },
  name: { type: 'string' },
  platform: { type: 'string', default: platformOfMachine().name },
  tree: { type: 'string' },
  program: { type: 'string' },
  help: { type: 'boolean', default: false },
} as const

async function main(): Promise<void> {
  const allowPositionals = process.argv.includes('--program')
  const { values, positionals } = parseArgs({ options, allowPositionals })
  if (values.help) return void process.stdout.write(USAGE)
  if (values.tree !== undefined) {
    const { runtime, application } = await imageContents(parsePlatform(values.platform))
    return writeTree([...runtime, ...application], resolve(values.tree))
  }
  const images =
    values.program === undefined
      ? await projectImages(parsePlatforms(values.platform), projectVersion())
      : [await programImage(values.program, positionals)]
  const name = values.name ?? `localhost/shardnet:${projectVersion()}`
  mkdirSync(dirname(resolve(values.out)), { recursive: true })
  writeFileSync(values.out, await archiveOf(images, name))
  for (const { platform, layers, manifest } of images) {
    const sizes = layers.map(({ bytes }) => `${(bytes.length / 1e6).toFixed(1)} MB`)
    console.log(
      `${values.out}: ${name}, ${platform.name} with layers of ${sizes.join(' and ')}, ${manifest.digest}`,
    )
  }
}

/**
 * For the clusters of our tests, which need a program or two that no registry has to be asked for.
 */
async function programImage(program: string, words: readonly string[]): Promise<OciImage> {
  const path = basename(program)
  const found = statSync(program).isDirectory()
    ? readdirSync(program, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map((entry) => resolve(entry.parentPath, entry.name))
        .map((from) => ({ from, path: relative(program, from) }))
    : [{ from: resolve(program), path }]
  const files = found.map(({ from, path: place }): ImageFile => {
    return { kind: 'file', path: place, mode: 0o755, content: { from } }
  })
  const layer = await layerOf(files, (archive) => gzipSync(archive, { level: 1 }))
  const identity = { platform: platformOfMachine(), version: projectVersion(), revision: '' }
  return imageOf([layer], { ...identity, command: [`/${path}`], words })
}

try {
  await main()
} catch (error) {
  const isMisspelt = error instanceof TypeError && 'code' in error
  if (!(error instanceof ImageError) && !isMisspelt) throw error
  process.stderr.write(`${error.message}\n`)
  process.exitCode = 2
}
