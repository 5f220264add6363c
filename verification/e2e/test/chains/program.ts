/** Runs manifests with a `spec.program` on real nodes, by a user other than root. */
import { toolFolder } from '@shardnet/bench/peers'
import { LoadResult } from '@shardnet/load-generator'
import assert from 'node:assert/strict'
import { chmodSync, copyFileSync, cpSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { TestContext } from 'node:test'
import { ROOT, User } from './user.ts'

const COMETBFT = ['cometbft', 'CometBFT', 'cometbft'] as const

/** Each manifest with its programs: the name on the path, the set of tools, and the file there. */
const MANIFESTS = {
  cometbft: ['examples/cometbft.yaml', COMETBFT, ['cometbft-old', 'CometBFT-old', 'cometbft']],
  abci: ['examples/abci/chain.yaml', COMETBFT],
  etcd: ['examples/etcd/chain.yaml', ['etcd', 'Kubernetes', 'etcd']],
  cosmos: ['examples/cosmos.yaml', ['simd', 'Cosmos', 'simd']],
  geth: ['examples/geth.yaml', ['geth', 'geth-clique', 'geth']],
  proofOfStake: [
    'verification/e2e/test/chains/proof-of-stake/chain.yaml',
    ['geth', 'geth', 'geth'],
  ],
} as const

/** Whether tests take their long form, in which they repeat. */
export const IS_EXHAUSTIVE = process.env['SHARDNET_EXHAUSTIVE'] !== undefined

/** A run of a manifest, and how it differs from the file. */
export interface Scenario {
  readonly example?: keyof typeof MANIFESTS
  readonly flags: string
  /** In place of the example's own, unless it is null. */
  readonly faults?: readonly string[] | null
  /** In place of the example's own. */
  readonly upgrades?: readonly string[]
  /** A text of the example, and what takes its place. */
  readonly edit?: readonly [string, string]
  readonly hasNamespaces?: boolean
}

/** Types `shardnet start`, whose report is the user's folder `run`. */
export async function start(context: TestContext, scenario: Scenario) {
  const { flags, faults = [], edit: [text, edited] = ['', ''], hasNamespaces = true } = scenario
  const { example = 'cometbft', upgrades } = scenario
  const [path, ...programs] = MANIFESTS[example]
  const manifest = readFileSync(join(ROOT, path), 'utf8')
  const user = new User(context, { isUnprivileged: true })
  for (const [name, tools, file] of programs)
    copyFileSync(join(await toolFolder(tools, context.signal), file), join(user.folder, name))
  user.env['PATH'] = `${user.folder}:${dirname(process.execPath)}:/usr/bin:/bin`
  if (!hasNamespaces) {
    user.write('unshare', '#!/bin/sh\necho Operation not permitted >&2; exit 1\n')
    chmodSync(join(user.folder, 'unshare'), 0o755)
  }
  assert.ok(manifest.includes(text))
  if (path.endsWith('/chain.yaml'))
    cpSync(join(ROOT, dirname(path)), user.folder, { recursive: true })
  user.write(
    'chain.yaml',
    manifest.replace(text, () => edited),
  )
  const lists = Object.entries({ faults, 'program.upgrades': upgrades }).flatMap(([name, list]) => {
    user.write(name, `[${list?.map((each) => `{ ${each} }`).join(', ')}]`)
    return list ? `--set ${name}=@${name}` : []
  })
  const file = text === '' && path.startsWith('examples') ? path : 'chain.yaml'
  const command = user.type(`start ${file} --out run ${lists.join(' ')} ${flags}`.trim())
  const read = (name: string) => readFileSync(join(user.folder, 'run', name), 'utf8')
  const report = async () => {
    const { code, output } = await command.ended
    assert.ok(user.has('run/result.json'), output)
    assert.deepEqual(listProcesses(user), [])
    context.diagnostic(output.replaceAll(/^\d+(?::\d+| s) of .*\n/gm, ''))
    const result = LoadResult.parse(JSON.parse(read('result.json')))
    const missed = result.verdict.criteria.flatMap(({ name, outcome }) =>
      outcome === 'missed' ? name : [],
    )
    return { code, output, missed, ...result }
  }
  return { ...command, user, read, report }
}

/** Lists the processes that have the user's folder in their environment. */
export function listProcesses({ folder }: User) {
  return readdirSync('/proc').flatMap((pid) => {
    const read = (file: string) => readFileSync(join('/proc', pid, file), 'utf8')
    try {
      if (!/^\d+$/.test(pid) || !read('environ').includes(folder)) return []
      return { pid: Number(pid), words: read('cmdline'), isPaused: /\) T /.test(read('stat')) }
    } catch {
      return []
    }
  })
}
