import { build } from 'esbuild'
import { unpackTar } from 'modern-tar'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { parse } from 'yaml'
import { projectRoot } from '../run.ts'
import { commonFields, type PackOptions, writePackage } from './npm-archive.ts'

const FOLDER = 'infra/src/platform'
/** What the bundle imports, as ranges, so that a project shares Pulumi's packages with it. */
const DEPENDENCIES = [
  '@marcbachmann/cel-js',
  '@pulumi/command',
  '@pulumi/kubernetes',
  '@pulumi/pulumi',
  'yaml',
  'zod',
]
/** The types that follow a CRD, each with its file and the field that the component sets. */
const SPECS = [
  ['TestnetSpec', 'testnets', ''],
  ['LoadTestSpec', 'loadtests', 'testnet'],
  ['ClusterSpec', 'clusters', 'kubeconfigSecret'],
] as const

const read = (path: string): string => readFileSync(join(projectRoot, path), 'utf8')

/**
 * Writes the npm package `@shardnet/pulumi` into a folder. It is laid out like a clone, so that the
 * component finds the charts, and the command by which `destroy` saves reports.
 * @param parts the archives of the release's command and charts.
 * @returns the absolute path of the archive.
 */
export async function packComponent(
  folder: string,
  parts: { readonly command: string; readonly charts: readonly string[] },
  options: PackOptions = {},
): Promise<string> {
  const { outputFiles } = await build({
    absWorkingDir: projectRoot,
    entryPoints: [`${FOLDER}/testnet.ts`],
    bundle: true,
    write: false,
    platform: 'node',
    format: 'esm',
    packages: 'external',
    logLevel: 'error',
  })
  const command = await unpack(parts.command, (path) => path.replace('package/', ''))
  const charts = await Promise.all(
    parts.charts.map((file) => unpack(file, (path) => `charts/${path}`)),
  )
  const files = new Map<string, string | Uint8Array>([
    ...command.filter(([path]) => !path.startsWith('types/')),
    ...charts.flat(),
    [`${FOLDER}/testnet.js`, outputFiles[0]?.contents ?? ''],
    ['index.d.ts', renderDeclarations()],
    [
      'README.md',
      read('infra/COMPONENT.md').replaceAll(/\[([^\]]+)\]\((?!https?:|#)[^)]+\)/g, '$1'),
    ],
  ])
  const ofCommand: { bundleDependencies: string[]; dependencies: Record<string, string> } =
    JSON.parse(Buffer.from(files.get('package.json') ?? '').toString())
  const pinned: Record<string, string> = JSON.parse(read('infra/package.json')).dependencies
  const { bundleDependencies } = ofCommand
  const manifest = {
    name: options.name ?? '@shardnet/pulumi',
    ...commonFields(options),
    description: 'A shardnet testnet on Kubernetes, as a Pulumi component.',
    types: './index.d.ts',
    exports: { '.': { types: './index.d.ts', default: `./${FOLDER}/testnet.js` } },
    dependencies: Object.fromEntries([
      ...DEPENDENCIES.map((name) => [name, `^${pinned[name]}`]),
      ...Object.entries(ofCommand.dependencies),
    ]),
    bundleDependencies,
    shardnet: { image: options.image },
  }
  return writePackage(folder, manifest, files)
}

async function unpack(file: string, rename: (path: string) => string) {
  const entries = await unpackTar(gunzipSync(readFileSync(file)))
  return entries
    .filter(({ header }) => header.type === 'file')
    .map(({ header, data }) => [rename(header.name), data ?? ''] as const)
}

/** The arguments as their source has them, with the fields of the CRDs, and the class. */
function renderDeclarations(): string {
  let text = read(`${FOLDER}/testnet-args.ts`).replace(/^\/\/ .*\n/m, '')
  for (const [type, file, own] of SPECS) {
    const crd = parse(read(`charts/shardnet-crds/templates/${file}.yaml`))
    const spec: Schema = crd.spec.versions[0].schema.openAPIV3Schema.properties.spec
    const { [own]: _set, ...properties } = spec.properties ?? {}
    const rendered = renderType({ ...spec, properties })
    text = text.replace(new RegExp(`(?<=^export type ${type} = ).*`, 'm'), () => rendered)
  }
  const [head] = /^\/\*\*\n(?: \*.*\n)+export class [^]*?\bconstructor\(.*\)/m.exec(
    read(`${FOLDER}/testnet.ts`),
  ) ?? ['']
  return `${text}\n${head.replace('export class', 'export declare class')}\n}\n`
}

/** The part of a CRD's structural schema that a type shows. */
interface Schema {
  readonly type?: 'object' | 'array' | 'string' | 'integer' | 'number' | 'boolean'
  readonly description?: string
  readonly default?: unknown
  readonly enum?: readonly unknown[]
  readonly items?: Schema
  readonly properties?: Readonly<Record<string, Schema>>
  readonly required?: readonly string[]
  readonly additionalProperties?: Schema
  readonly 'x-kubernetes-int-or-string'?: true
}

function renderType(schema: Schema): string {
  const { type = 'unknown', items, properties, required = [], additionalProperties } = schema
  const input = (part: Schema): string => `pulumi.Input<${renderType(part)}>`
  if (schema.enum !== undefined) return schema.enum.map((each) => JSON.stringify(each)).join(' | ')
  if (schema['x-kubernetes-int-or-string']) return 'number | string'
  if (items !== undefined) return `readonly ${input(items)}[]`
  if (additionalProperties !== undefined) return `Record<string, ${input(additionalProperties)}>`
  if (properties === undefined) return type === 'integer' ? 'number' : type
  const fields = Object.entries(properties).map(([name, field]) => {
    const mark = required.includes(name) && field.default === undefined ? '' : '?'
    const about = field.description?.replaceAll('*/', '*\\/')
    return `${about ? `/** ${about} */\n` : ''}readonly ${JSON.stringify(name)}${mark}: ${input(field)}\n`
  })
  return `{\n${fields.join('')}}`
}
