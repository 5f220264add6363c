/** Images such as a team would build of its own node, from programs of this machine. */
import { buildCometbft } from '@shardnet/bench/peers'
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import type { Cluster } from '../cluster/cluster.ts'
import { mustCapture } from '../cluster/process/capture.ts'
import { buildProgramImage } from './image-archive.ts'

const EXAMPLES = join(import.meta.dirname, '..', '..', '..', 'examples')
/** The commands that the examples' scripts use. */
const COMMANDS = ['cat', 'mkdir', 'paste', 'rm', 'sed', 'seq', 'sleep']

/**
 * An image with node, cometbft and etcd, and the files of `examples/abci` in its working directory.
 */
export const TEAM_IMAGE = 'localhost/team:e2e'
/** An image without a shell, and without any library. */
export const BARE_IMAGE = 'localhost/bare:e2e'

/** Builds {@link TEAM_IMAGE} and {@link BARE_IMAGE} in a folder, and gives them to all nodes. */
export async function loadTeamImages(
  clusters: readonly Cluster[],
  folder: string,
  signal: AbortSignal,
): Promise<void> {
  const tree = join(folder, 'team')
  const found = await mustCapture('sh', ['-c', 'for c; do command -v $c; done', 'sh', ...COMMANDS])
  const etcd = join(clusters[0]?.tools ?? '', 'etcd')
  const programs = [
    ...found.trim().split('\n'),
    process.execPath,
    await buildCometbft(signal),
    etcd,
  ]
  for (const program of programs) copyProgram(program, tree, `usr/local/bin/${basename(program)}`)
  copyProgram('/bin/sh', tree, 'bin/sh')
  cpSync(join(EXAMPLES, 'abci'), join(tree, 'app'), { recursive: true })
  const bare = join(folder, 'bare')
  mkdirSync(bare)
  cpSync(join(EXAMPLES, 'abci', 'app.js'), join(bare, 'app', 'app.js'))
  for (const [name, root] of [
    [TEAM_IMAGE, tree],
    [BARE_IMAGE, bare],
  ] as const) {
    const archive = await buildProgramImage(name, [root], `${root}.tar`)
    for (const cluster of clusters) await cluster.nodes?.load(archive)
    for (const path of [root, archive]) rmSync(path, { recursive: true })
  }
}

/** Copies a program with its loader and libraries, of which a static one has none. */
function copyProgram(program: string, tree: string, path: string): void {
  cpSync(program, join(tree, path), { dereference: true })
  const { stdout } = spawnSync('ldd', [program], { encoding: 'utf8' })
  const libraries = stdout.match(/\/\S+(?= \(0x)/g) ?? []
  // Without the machine's ld.so.cache, the loader finds a library only beside libc.
  const folder = dirname(libraries.find((each) => basename(each) === 'libc.so.6') ?? '')
  for (const library of libraries)
    for (const place of [library, join(folder, basename(library))])
      cpSync(library, join(tree, place), { dereference: true })
}
