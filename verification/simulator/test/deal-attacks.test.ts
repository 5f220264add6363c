import assert from 'node:assert/strict'
import { once } from 'node:events'
import { test } from 'node:test'
import { Worker } from 'node:worker_threads'
import { NAIVE_RULES } from '../src/mutants/deal-mutants.ts'
import type { Mutant } from '../src/mutants/mutant.ts'
import { ATTACKS } from './deal-attacks.ts'

/** Balances of the first payer, the second payer and the payee after a deal that settled once. */
const SETTLED = [890, 880, 1_030]

/** The attacks of Sonnino et al., "Replay Attacks and Defenses Against Cross-shard Consensus". */
function attacks(
  title: string,
  attack: keyof typeof ATTACKS,
  { edits }: Mutant,
  balances: { readonly naive: readonly number[]; readonly ours: readonly number[] },
): void {
  test(`${title} under the naive rule, and not under ours`, async () => {
    assert.deepEqual(ATTACKS[attack](), balances.ours.map(BigInt))
    const file = new URL('deal-attack-worker.ts', import.meta.url)
    const worker = new Worker(file, { workerData: { edits, attack } })
    assert.deepEqual(await once(worker, 'message'), [balances.naive.map(BigInt)])
  })
}

attacks('a replayed deposit makes money for its payer', 'deposit', NAIVE_RULES.deposit, {
  naive: [890, 900, 1_030],
  ours: SETTLED,
})
attacks('a replayed refusal aborts a deal that all pay', 'refusal', NAIVE_RULES.deposit, {
  naive: [900, 1_300, 1_000],
  ours: [890, 350, 1_960],
})
attacks('a replayed credit makes money for the payee', 'credit', NAIVE_RULES.credit, {
  naive: [890, 880, 1_060],
  ours: SETTLED,
})
attacks('a replayed return makes money for its payer', 'return', NAIVE_RULES.return, {
  naive: [1_000, 920, 1_000],
  ours: [1_000, 900, 1_000],
})
attacks('an abort after the settlement revives spent money', 'lateAbort', NAIVE_RULES.escrow, {
  naive: [900, 880, 1_030],
  ours: SETTLED,
})
attacks('locks submitted again, to both shards, pay twice', 'submittedTwice', NAIVE_RULES.nonce, {
  naive: [780, 760, 1_060],
  ours: SETTLED,
})
attacks('locks signed again pay twice', 'signedTwice', NAIVE_RULES.firstNonce, {
  naive: [780, 760, 1_060],
  // The second payer loses the fee of its second lock, and gets the deposit back.
  ours: [890, 780, 1_030],
})
