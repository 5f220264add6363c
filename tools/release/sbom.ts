import { unpackTar } from 'modern-tar'
import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { type Component, packageComponent } from '../image/bill-of-materials.ts'
import { packageNameOf, readLock } from '../image/lock.ts'
import type { ProjectImage } from '../image/project-image.ts'
import { projectRoot } from '../run.ts'
import { NOTICES_FILE } from './notices.ts'

/** A file of the release, and what of others is in it. */
interface Part {
  readonly type: 'container' | 'application' | 'library'
  readonly name: string
  readonly components: readonly Component[]
}

/** The files of a release that contain code of others. */
export interface Built {
  readonly version: string
  readonly images: readonly ProjectImage[]
  /** Paths of the npm packages. */
  readonly command: string
  readonly client: string
  readonly component: string
}

/** What the image of each platform and the npm packages contain, as CycloneDX 1.6. */
export async function sbomOf(built: Built): Promise<string> {
  const { version, images, command, client } = built
  const crates = nativeCrates()
  const parts: readonly Part[] = [
    ...images.map(({ platform, bill }): Part => {
      const components = [...componentsIn(bill), ...crates]
      return { type: 'container', name: `image ${platform.name}`, components }
    }),
    {
      type: 'application',
      name: basename(command),
      components: [...(await packagesIn(command)), ...crates],
    },
    { type: 'library', name: basename(client), components: await packagesIn(client) },
    {
      type: 'library',
      name: basename(built.component),
      components: [...(await packagesIn(built.component)), ...crates],
    },
  ]
  const referenceOf = (component: Component): string => component['bom-ref']
  const others = new Map(
    parts.flatMap(({ components }) => components).map((each) => [referenceOf(each), each]),
  )
  const own = { version, licenses: [{ expression: 'Apache-2.0' }] }
  const bill = {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: {
      component: { type: 'application', name: 'shardnet', 'bom-ref': 'shardnet', ...own },
    },
    components: [
      ...parts.map(({ type, name }) => ({ type, name, 'bom-ref': name, ...own })),
      ...others.values(),
    ],
    dependencies: [
      { ref: 'shardnet', dependsOn: parts.map(({ name }) => name) },
      ...parts.map(({ name, components }) => {
        return { ref: name, dependsOn: [...new Set(components.map(referenceOf))] }
      }),
    ],
  }
  return `${JSON.stringify(bill, null, 1)}\n`
}

function componentsIn(bill: ProjectImage['bill']): readonly Component[] {
  if (bill.kind !== 'file' || !('bytes' in bill.content)) throw new Error('an image has no bill')
  const text = Buffer.from(bill.content.bytes).toString()
  return (JSON.parse(text) as { readonly components: readonly Component[] }).components
}

/** What a package's notices say is bundled in it, and what its manifest has npm install. */
async function packagesIn(file: string): Promise<readonly Component[]> {
  const entries = await unpackTar(gunzipSync(readFileSync(file)))
  const textOf = (name: string): string =>
    Buffer.from(
      entries.find(({ header }) => header.name === `package/${name}`)?.data ?? [],
    ).toString()
  const { dependencies = {} } = JSON.parse(textOf('package.json')) as { dependencies?: object }
  const named = new Set([
    ...Object.entries(dependencies).map((each) => each.join(' ')),
    ...(textOf(NOTICES_FILE).match(/(?<=^== )\S+ \S+/gm) ?? []),
  ])
  const lock = readLock()
  return Object.entries(lock)
    .filter(([place, { version }]) => named.has(`${packageNameOf(place)} ${version}`))
    .map(([place]) => packageComponent(place, lock))
}

/** The crates that the signature kernel and the EVM are built with. */
function nativeCrates(): readonly Component[] {
  const lock = ['addon', 'evm', 'webassembly']
    .map((build) => readFileSync(join(projectRoot, 'native', build, 'Cargo.lock'), 'utf8'))
    .join('')
  const crate = /^name = "(.+)"\nversion = "(.+)"\nsource = .+\nchecksum = "(.+)"$/gm
  return [...lock.matchAll(crate)].map(([, name = '', version = '', content = '']) => {
    const purl = `pkg:cargo/${name}@${encodeURIComponent(version)}`
    const hashes = [{ alg: 'SHA-256', content }]
    return { type: 'library', name, version, purl, 'bom-ref': purl, hashes }
  })
}
