/**
 * The bench `resharding` measures the pause from one shard to two under a load, with a small and a
 * large ledger. Each version runs through its own command line, and so with its own load generator
 * and safety check. The pause of both is measured by this version's client, which pays through the
 * testnet's URL (`paying-client.ts`).
 */
import { PROJECT_ROOT } from '@shardnet/cli'
import { reverseOnEvenRound } from '@shardnet/load-generator/report'
import { API_VERSION } from '@shardnet/operator/api'
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { BenchError } from '../bench-error.ts'
import { benchHome } from '../bench-testnet.ts'
import type { BenchContext } from '../context.ts'
import type { Figures } from '../figures.ts'
import { launch, type Side } from '../source-tree.ts'
import { PayingClient } from './paying-client.ts'

const ACCOUNTS = [10_000, 500_000]
const RATE = 300
const WARM_UP_MS = 10_000
/** The time for which load and client go on after the change. */
const AFTER_MS = 5_000
/** Testnet and load end by themselves after this time, should the bench be killed. */
const TTL = '20m'

// Other versions write these files too, so only the fields that are needed are read.
const StatusJson = z.object({
  url: z.string(),
  handover: z.object({ pauseMs: z.number().nullable() }).nullable(),
})
const ResultJson = z.object({
  counts: z.object({ sent: z.number(), committed: z.number(), expired: z.number() }),
  resharding: z.object({ stages: z.array(z.unknown()).length(2) }),
})

/** One pair for each size of the ledger; a single run without a baseline. */
export async function measureResharding(context: BenchContext): Promise<Figures> {
  const { repetition: pair, baseline, options, signal, tables } = context
  const systems = [
    { system: 'shardnet', tree: PROJECT_ROOT },
    ...(baseline === null ? [] : [{ system: 'baseline', tree: baseline.tree }]),
  ]
  if (baseline !== null) context.note('baseline', baseline.commit)
  for (const accounts of options.accounts ?? ACCOUNTS) {
    for (const { system, tree } of reverseOnEvenRound(pair, systems)) {
      context.log(`${system} with ${accounts} accounts`)
      await using home = await mkdtempDisposable(join((await benchHome()).place.home, 'reshard-'))
      const side = { tree, home: home.path, signal }
      const run = await measureOnce(side, accounts, options.warmUpMs ?? WARM_UP_MS)
      tables.resharding.push({ pair, accounts, system, ...run })
      if (system === 'shardnet' && run.expired + run.otherwiseMissing > 0)
        context.warn(`with ${accounts} accounts, not every transfer committed`)
    }
  }
  return {}
}

/** @throws {BenchError} when a command fails, which the safety check does on any finding. */
async function measureOnce(side: Side, accounts: number, warmUpMs: number) {
  const manifest = join(side.home, 'testnet.yaml')
  const spec = { shards: 1, genesis: { accountsPerShard: accounts }, ttl: TTL }
  const document = { apiVersion: API_VERSION, kind: 'Testnet', metadata: { name: 'bench' }, spec }
  await writeFile(manifest, JSON.stringify(document))
  try {
    const { url } = await runForStatus(side, ['up', manifest, '--mode', 'processes', '--detach'])
    const run = await scaleUnderLoad(side, await PayingClient.open(url, side.signal), warmUpMs)
    await launch(side, ['down', '--check'])
    return run
  } finally {
    // Also after an interruption.
    await launch({ ...side, signal: new AbortController().signal }, ['down', '--all'])
  }
}

async function scaleUnderLoad(side: Side, client: PayingClient, warmUpMs: number) {
  const over = new AbortController()
  const signal = AbortSignal.any([side.signal, over.signal])
  const out = join(side.home, 'report')
  const words = `load --rate ${RATE} --duration ${TTL} --set safetyCheck=false --out`.split(' ')
  const started = Promise.withResolvers<void>()
  const onOutput = (text: string) => / s of \d/.test(text) && started.resolve()
  // The standby takes an unknown time, so the load is interrupted, and then writes its result.
  const loading = launch({ ...side, signal }, [...words, out], onOutput).catch((error: unknown) => {
    if (!over.signal.aborted) throw error
  })
  const scale = async () => {
    await started.promise
    await delay(warmUpMs, undefined, { signal })
    const { handover } = await runForStatus({ ...side, signal }, ['scale', '2'])
    await delay(AFTER_MS, undefined, { signal })
    over.abort()
    return handover?.pauseMs ?? null
  }
  const paying = client.payUntil(() => over.signal.aborted, side.signal)
  const [reportedMs, waits] = await Promise.all([scale(), paying, loading]).finally(async () => {
    over.abort()
    await Promise.allSettled([loading])
  })
  if (waits.pauseMs === null) throw new BenchError('the client did not reach the new network')
  const result = ResultJson.parse(JSON.parse(await readFile(join(out, 'result.json'), 'utf8')))
  const { sent, committed, expired } = result.counts
  return {
    pauseSeconds: waits.pauseMs / 1_000,
    reportedSeconds: reportedMs === null ? null : reportedMs / 1_000,
    otherWaitSeconds: waits.otherMs / 1_000,
    sent,
    expired,
    otherwiseMissing: sent - committed - expired,
  }
}

async function runForStatus(side: Side, words: readonly string[]) {
  const file = join(side.home, 'status.json')
  await launch(side, [...words, '--json', file])
  return StatusJson.parse(JSON.parse(await readFile(file, 'utf8')))
}
