import { execFileSync } from 'node:child_process'
import { chmodSync, copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { compressedOnce } from './image/compressed-once.ts'
import { imageContents, projectVersion, treeContents } from './image/image-contents.ts'
import { ImageError } from './image/image-error.ts'
import { type ImageFile, inOrder } from './image/image-file.ts'
import { archiveOf, imageOf, layerOf, type OciImage } from './image/oci-image.ts'
import { parsePlatform, platformOfMachine } from './image/platform.ts'
import { NODE_IN_IMAGE } from './image/runtime-files.ts'
import { projectRoot } from './run.ts'

const USAGE = `usage: npm run image [-- OPTIONS]

Builds the image of validator, load generator and operator as an archive, without a container engine or a base image, for this
machine's architecture. The Dockerfile builds it for others as well, and pushes it.

  --out FILE    where the archive goes (default: .cache/image/shardnet.tar)
  --name NAME   what a container runtime calls it after the import (default: localhost/shardnet:VERSION)
  --sbom FILE   also writes what the image is made of (CycloneDX), which is in it as /app/bom.cdx.json
  --program FILE an image of that one static program instead, with the arguments behind --; needs --name
  --tree FOLDER writes Node and the application's files there instead of an image: the Dockerfile's way
  --platform P  of the tree: linux/amd64 or linux/arm64 (default: this machine's)
`

const options = {
  out: { type: 'string', default: join(projectRoot, '.cache', 'image', 'shardnet.tar') },
  name: { type: 'string' },
  platform: { type: 'string' },
  tree: { type: 'string' },
  sbom: { type: 'string' },
  program: { type: 'string' },
  help: { type: 'boolean', default: false },
} as const

async function main(): Promise<void> {
  const allowPositionals = process.argv.includes('--program')
  const { values, positionals } = parseArgs({ options, allowPositionals })
  if (values.help) return void process.stdout.write(USAGE)
  if (values.tree !== undefined) {
    const platform =
      values.platform === undefined ? platformOfMachine() : parsePlatform(values.platform)
    return writeTree(await treeContents(platform), resolve(values.tree))
  }
  if (values.platform !== undefined)
    throw new ImageError('--platform is for --tree: the Dockerfile makes images of any platform')
  const image =
    values.program === undefined
      ? await projectImage(values.sbom)
      : await programImage(values.program, positionals)
  const name = values.name ?? `localhost/shardnet:${projectVersion()}`
  mkdirSync(dirname(resolve(values.out)), { recursive: true })
  writeFileSync(values.out, await archiveOf(image, name))
  const sizes = image.layers.map(({ bytes }) => `${(bytes.length / 1e6).toFixed(1)} MB`)
  const { platform, manifest } = image
  console.log(
    `${values.out}: ${name}, ${platform.name} with layers of ${sizes.join(' and ')}, ${manifest.digest}`,
  )
}

async function projectImage(sbom: string | undefined): Promise<OciImage> {
  const { runtime, application, bill } = await imageContents()
  if (sbom !== undefined) writeTree([{ ...bill, path: basename(sbom) }], dirname(resolve(sbom)))
  return imageOf([await layerOf(runtime, compressedOnce), await layerOf(application)], {
    platform: platformOfMachine(),
    version: projectVersion(),
    revision: revision(),
    command: [`/${NODE_IN_IMAGE}`],
    words: ['node/src/host/main.js'],
  })
}

/**
 * For the clusters of our tests, which need a program or two that no registry has to be asked for.
 */
async function programImage(program: string, words: readonly string[]): Promise<OciImage> {
  const path = basename(program)
  const file: ImageFile = { kind: 'file', path, mode: 0o755, content: { from: resolve(program) } }
  const identity = { platform: platformOfMachine(), version: projectVersion(), revision: '' }
  return imageOf([await layerOf([file])], { ...identity, command: [`/${path}`], words })
}

function writeTree(files: readonly ImageFile[], folder: string): void {
  for (const file of inOrder(files)) {
    const place = join(folder, file.path)
    if (file.kind === 'folder') mkdirSync(place, { recursive: true })
    else if (file.kind === 'link') symlinkSync(file.target, place)
    else {
      if ('from' in file.content) copyFileSync(file.content.from, place)
      else writeFileSync(place, file.content.bytes)
      chmodSync(place, file.mode)
    }
  }
}

/** The commit, or nothing in a folder that is no clone: that is no reason to refuse an image. */
function revision(): string {
  try {
    const words = ['rev-parse', 'HEAD']
    return execFileSync('git', words, { cwd: projectRoot, encoding: 'utf8', stdio: 'pipe' }).trim()
  } catch {
    return ''
  }
}

try {
  await main()
} catch (error) {
  const isMisspelt = error instanceof TypeError && 'code' in error
  if (!(error instanceof ImageError) && !isMisspelt) throw error
  process.stderr.write(`${error.message}\n`)
  process.exitCode = 2
}
