import { must } from '@shardnet/protocol/primitives'
import { encodeTransfer, PAYEES_MAX } from '@shardnet/protocol/wire'
import type { Script } from '../src/reconfigure/director.ts'
import { signedTransfer } from '../src/world/transfer-signature.ts'
import type { WorldPlan } from '../src/world/world-plan.ts'
import type { World } from '../src/world/world.ts'

/** A validator drops what it has no room for. */
const SUBMITTED_AT_ONCE = 256

/** No clients but those of `fillOutbox`, and time for them before the first draw. */
export const LONG_OUTBOX_PLAN = {
  outboxWindow: 16_384,
  accountsPerShard: 32,
  balance: 1_000_000,
  batchBytesMax: 65_536,
  reconfigureEveryMs: 6_000,
  load: { pauseMs: 1, transfersMax: 1, crossShare: 0, cellShare: 0, oddShare: 0, silentFromMs: 0 },
} satisfies Partial<WorldPlan>

/** Until shard 0 has so many messages for the last shard, a multiple of `PAYEES_MAX`. */
export function* fillOutbox({ genesis, machines }: World, messages: number): Script {
  const { networkId, accounts } = genesis
  const machine = must(machines[0]?.[0], 'a member')
  const payers = must(accounts[0], 'payers')
  const { address, shard } = must(accounts.at(-1)?.[0], 'a payee')
  const payees = Array.from({ length: PAYEES_MAX }, () => ({ address, amount: 1 }))
  const fields = { networkId, payees, fee: 1, validUntil: 10_000, payload: new Uint8Array(0) }
  const transfers = Array.from({ length: messages / PAYEES_MAX }, (_, at) => {
    const { slot, key } = must(payers[at % payers.length], 'a payer')
    const nonce = Math.floor(at / payers.length)
    const bytes = encodeTransfer({ ...fields, payerSlot: slot, payerKey: key, nonce })
    return signedTransfer(networkId, 0, bytes)
  })
  yield ['shard 0 commits', () => (machine.process?.ledger.height ?? 0) > 0]
  const { ledger } = must(machine.process, 'it runs')
  while (transfers.length > 0) {
    machine.submit(transfers.splice(0, SUBMITTED_AT_ONCE))
    const paid = messages - transfers.length * PAYEES_MAX
    yield [`${paid} are paid`, () => ledger.pairAt(ledger.height, shard)?.outSequence === paid]
  }
}
