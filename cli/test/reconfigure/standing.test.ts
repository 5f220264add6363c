import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RpcClient } from '@shardnet/client/rpc'
import type { ValidatorStatus } from '@shardnet/operator/local'
import { until } from '@shardnet/node/until'
import { freeze, mustPassAudit, upWithLedger } from '../reshard/steps.ts'
import type { LocalTestnet } from '../local-testnet.ts'

const EVERY_MS = 3_000

function ask(validators: readonly ValidatorStatus[]) {
  return Promise.all(
    validators.map(({ httpAddress }) =>
      new RpcClient(httpAddress, { timeoutMs: 120_000 }).status(),
    ),
  )
}

/** Freezes two members of a shard between two draws, so that neither is on its way to the other. */
async function stop(testnet: LocalTestnet, shard: number, signal: AbortSignal) {
  const { validators } = await testnet.status()
  const tryToFreeze = async () => {
    const before = await ask(validators)
    const configuration = before[0]?.configuration ?? 0
    const isAtRest = ({ reconfiguration: next, ...own }: (typeof before)[number]) =>
      own.configuration === configuration && next?.isDrawing === false && next.waitsFor.length === 0
    if (configuration === 0 || !before.every((one) => isAtRest(one) && one.notReady === null))
      return null
    const frozen = validators.filter((_, at) => before[at]?.shard === shard).slice(0, 2)
    const resume = freeze(frozen)
    const after = await ask(validators.filter((one) => !frozen.includes(one)))
    if (after.every(isAtRest)) return { configuration, [Symbol.dispose]: resume }
    resume()
    return null
  }
  return until('a pause between draws', tryToFreeze, { withinMs: Infinity, everyMs: 200, signal })
}

test('while one shard stalls for five periods the other commits, and status names the stalled one', async (context) => {
  const testnet = await upWithLedger(context, { reconfiguration: { every: `${EVERY_MS}ms` } })
  const untilStatus = (holds: (text: string) => boolean): Promise<string> =>
    until(String(holds), () => testnet.expect('status --verbose', /./), {
      holds,
      withinMs: Infinity,
      signal: context.signal,
    })
  const numberIn = (text: string) => Number(/^Configuration (\d+)/m.exec(text)?.[1])
  /** Returns the newest configuration: shard 0 draws one more while another shard stands. */
  const stand = async (shard: number, sentence: string): Promise<number> => {
    using stopped = await stop(testnet, shard, context.signal)
    const over = AbortSignal.timeout(5 * EVERY_MS)
    const text = await untilStatus((status) => over.aborted && status.includes(sentence))
    context.diagnostic(text)
    assert.match(text, /^1\/2 +\d\/\d /m, 'the id, then the seat')
    assert.equal(numberIn(text), stopped.configuration + shard, text)
    await testnet.expect(`send --from ${1 - shard}/2 --to ${1 - shard}/3 --amount 1`, /^0 /)
    return numberIn(text)
  }
  const sentences = [
    'waits for shard 0 to commit',
    'waits for a block of the new committee of shard 1',
  ]
  for (const [shard, sentence] of sentences.entries()) {
    const last = await stand(shard, sentence)
    await untilStatus((text) => numberIn(text) > last)
  }
  await mustPassAudit(testnet)
})
