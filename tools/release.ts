import { mkdtempSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { readCommandLine } from './command-line.ts'
import { ImageError } from './image/image-error.ts'
import { archiveOf } from './image/oci-image.ts'
import { PLATFORMS } from './image/platform.ts'
import { projectImages } from './image/project-image.ts'
import { checkLibrariesFor } from './image/runtime-files.ts'
import { packCharts, writeManifests } from './release/charts.ts'
import { findHelm, type Helm } from './release/helm.ts'
import { packClient } from './release/pack-client.ts'
import { packCommand } from './release/pack-command.ts'
import { packComponent } from './release/pack-component.ts'
import { ReleaseError } from './release/release-error.ts'
import { deliver, filesOf, replaceableIn } from './release/release-folder.ts'
import { sbomOf } from './release/sbom.ts'
import { parseSettings, type Settings } from './release/settings.ts'
import { projectRoot } from './run.ts'

const USAGE = `usage: npm run release [-- OPTIONS]

Writes a release into one folder: the command, the client and the Pulumi component as npm packages, the image, the
charts, install.yaml, examples, the SBOM and SHA256SUMS. It publishes nothing, and replaces only the files of an
earlier release. It needs Linux, Helm or micromamba, and for another architecture than this machine's, Debian.

  --out FOLDER            where the files go (default: dist)
  --registry HOST         where the image will be published (default: none, and it is called localhost/shardnet)
  --owner PATH            in that registry: the image is HOST/PATH/shardnet:VERSION
  --platform LIST         of the image (default: linux/amd64,linux/arm64)
  --command-package NAME  npm's name of the command (default: shardnet)
  --client-package NAME   npm's name of the client (default: @shardnet/client)
  --pulumi-package NAME   npm's name of the component (default: @shardnet/pulumi)
  --repository URL        the git repository that the npm packages name
  --version VERSION       instead of that of package.json, to test an upgrade

Ends with 0, or with 2 when a setting is wrong or this machine lacks something.
`

const text = { type: 'string' } as const
const options = {
  out: { ...text, default: join(projectRoot, 'dist') },
  platform: { ...text, default: PLATFORMS.map(({ name }) => name).join() },
  registry: text,
  owner: text,
  'command-package': text,
  'client-package': text,
  'pulumi-package': text,
  repository: text,
  version: text,
} as const

async function main(): Promise<void> {
  const { values, positionals } = readCommandLine(options, USAGE)
  if (positionals.length > 0)
    throw new ReleaseError(`expected only options, got '${positionals.join(' ')}'`)
  if (values.out === '') throw new ReleaseError("--out: expected a folder, got ''")
  const settings = parseSettings(values)
  const { version, imageRepository, platforms } = settings
  // npm runs a script in the root, wherever it was typed.
  const folder = resolve(process.env['INIT_CWD'] ?? '', values.out)
  replaceableIn(folder, version)
  platforms.forEach(checkLibrariesFor)
  const helm = findHelm()
  const built = mkdtempSync(join(tmpdir(), 'shardnet-release-'))
  try {
    await build(built, settings, helm)
    deliver(built, folder, version)
  } finally {
    rmSync(built, { recursive: true })
  }
  for (const name of [...filesOf(version).all, 'SHA256SUMS']) {
    const kilobytes = Math.ceil(statSync(join(folder, name)).size / 1_000)
    console.log(`${kilobytes.toLocaleString('en').padStart(9)} kB  ${name}`)
  }
  const runsOn = platforms.map(({ name }) => name).join(' and ')
  console.log(
    `\n${folder} has version ${version}, with ${imageRepository}:${version} for ${runsOn}.`,
  )
}

async function build(folder: string, settings: Settings, helm: Helm): Promise<void> {
  const { version, platforms, repository } = settings
  const files = filesOf(version)
  const image = `${settings.imageRepository}:${version}`
  packCharts(folder, settings, helm)
  writeManifests(folder, settings, helm)
  const images = await projectImages(platforms, version)
  writeFileSync(join(folder, files.image), await archiveOf(images, image))
  const command = join(folder, files.command)
  const client = join(folder, files.client)
  // Whatever the packages are called, their files have the same names, and none of a chart.
  const packed = join(folder, 'packed')
  const common = { version, image, repository }
  renameSync(await packCommand(packed, { ...common, name: settings.commandPackage }), command)
  renameSync(await packClient(packed, { ...common, name: settings.clientPackage }), client)
  const component = join(folder, files.component)
  const parts = { command, charts: files.charts.map((name) => join(folder, name)) }
  const named = { ...common, name: settings.pulumiPackage }
  renameSync(await packComponent(packed, parts, named), component)
  const bill = await sbomOf({ version, images, command, client, component })
  writeFileSync(join(folder, files.sbom), bill)
}

try {
  await main()
} catch (error) {
  if (!(error instanceof ReleaseError || error instanceof ImageError)) throw error
  process.stderr.write(`${error.message}\n`)
  process.exitCode = 2
}
