import { build } from 'esbuild'
import { dirname, relative } from 'node:path'
import { bundledName, forNode, packageOf, plugins, withVersion } from '../programs/bundler.ts'
import type { ImageFile } from './image-file.ts'

/**
 * Programs and workers of the image. Each becomes one file in the place of its source, with `.js`
 * for `.ts`. Measured on a validator with all its modules loaded: 98 MB instead of 135, and 0.24 s
 * of a core to start instead of 0.93.
 */
const ENTRIES = [
  'node/src/host/main.ts',
  'node/src/host/crypto/signature-worker.ts',
  'audit/src/checks/signature-worker.ts',
  'load-generator/src/pod/main.ts',
  'load-generator/src/drivers/shardnet/signing-worker.ts',
  'load-generator/src/drivers/own/driver-worker.ts',
  'rpc-node/src/main.ts',
  'rpc-node/src/evm/chain-worker.ts',
  'operator/src/main.ts',
  'operator/src/load-main.ts',
  'operator/src/safety/main.ts',
  'operator/src/agent/main.ts',
  'operator/src/program-run/main.ts',
  'operator/src/hub/keys/genesis-worker.ts',
] as const

/** Programs as files, and whose packages are in them. */
export interface Bundles {
  readonly files: readonly ImageFile[]
  /** Folders of packages, such as `node_modules/zod`. */
  readonly packages: readonly string[]
}

/** @param folder where the project lies in the image. */
export async function bundles(folder: string, version: string): Promise<Bundles> {
  const made = await Promise.all(ENTRIES.map((entry) => bundle(entry, version)))
  const files = made.map(({ path, bytes }): ImageFile => ({
    kind: 'file',
    path: `${folder}/${path}`,
    mode: 0o644,
    content: { bytes },
  }))
  return { files, packages: [...new Set(made.flatMap(({ packages }) => packages))] }
}

interface Bundle {
  readonly path: string
  readonly bytes: Uint8Array
  readonly packages: readonly string[]
}

async function bundle(entry: string, version: string): Promise<Bundle> {
  const from = (path: string): string => {
    const place = relative(dirname(entry), path)
    return `new URL(${JSON.stringify(place)}, import.meta.url).href`
  }
  const { outputFiles, metafile } = await build({
    ...forNode,
    entryPoints: [entry],
    plugins: [
      ...plugins(ENTRIES, { file: from, program: (path) => from(bundledName(path)) }),
      withVersion(version),
    ],
  })
  const [file] = outputFiles
  if (file === undefined || outputFiles.length > 1)
    throw new Error(`${entry}: expected one file from the bundler, got ${outputFiles.length}`)
  const packages = Object.keys(metafile.inputs).flatMap(packageOf)
  return { path: bundledName(entry), bytes: file.contents, packages }
}
