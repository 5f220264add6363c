import assert from 'node:assert/strict'
import { createPublicKey, verify } from 'node:crypto'
import { test } from 'node:test'
import { checkBatchForm } from '@shardnet/audit'
import { accountSeed } from '@shardnet/node/config'
import { bytesOfHex } from '@shardnet/protocol/primitives'
import { computeSlotRange } from '@shardnet/protocol/wire'
import {
  PLAN_COLUMNS,
  planColumn,
  readPlannedTransactionField,
  plannedTransactionBytes,
} from '../src/drivers/shardnet/plan-row.ts'
import { Planner } from '../src/drivers/shardnet/planner.ts'
import { Signer } from '../src/drivers/shardnet/signer.ts'
import { planSigning } from '../src/drivers/shardnet/signing-plan.ts'
import { isEvmProfile } from '../src/workload/profiles/evm.ts'
import { computePayloadBytesMax, profileNames, type Workload } from '../src/workload/workload.ts'
import { EXAMPLE_MODULE, exampleReplay } from './example-files.ts'
import { FakeTestnet } from './fake-testnet.ts'
import { layoutOf } from './layout.ts'

const SHARDS = 2
const SPKI_PREFIX = bytesOfHex('302a300506032b6570032100')
const REPLAY = exampleReplay()

for (const profile of profileNames.filter((name) => !isEvmProfile(name))) {
  test(`${profile}: what is signed has the planned length, the form of its kind and a signature that holds`, () => {
    const { network } = new FakeTestnet({
      shards: SHARDS,
      validatorsPerShard: 4,
      accountsPerShard: 30,
      blockMs: 50,
    })
    const workload: Workload = {
      profile,
      fee: 1,
      validityHeights: 100,
      seed: 3,
      replay: REPLAY,
      module: EXAMPLE_MODULE,
      blobBytesMax: 900,
      cellsPerShard: 4,
    }
    const planner = new Planner(workload, layoutOf({ shards: SHARDS, accountsPerShard: 30 }))
    const rows = planner.plan(60, [5, 9])
    const count = rows.length / PLAN_COLUMNS
    assert.ok(count > 0, 'something is planned')
    const accountTable = new SharedArrayBuffer(network.accountTable.length)
    new Uint8Array(accountTable).set(network.accountTable)
    const { networkId } = network
    const settings = { accountTable, fee: 1, seed: 3 }
    const seeds = Buffer.concat(
      Array.from({ length: count }, (_, i) =>
        accountSeed(network.genesisSeed, at(rows, i, 'payerShard'), at(rows, i, 'payer') % 30),
      ),
    )
    const signer = new Signer({ ...settings, payloadBytesMax: computePayloadBytesMax(workload) })
    const signed = signer.sign({ network, rows, seeds: new Uint8Array(seeds) })
    let offset = 0
    for (let i = 0; i < count; i++) {
      const transaction = signed.subarray(offset, offset + plannedTransactionBytes(rows, i))
      offset += transaction.length
      const { first: slotFirst, end: slotEnd } = computeSlotRange(at(rows, i, 'payerShard'), SHARDS)
      const networkTag = Number.parseInt(networkId.slice(0, 8), 16)
      // The auditor's own reader: it shares no code with the encoder.
      const rules = { networkTag, slotFirst, slotEnd, payloadBytesMax: 900 }
      const form = checkBatchForm(transaction, 1, rules)
      assert.equal(form.kind, 'valid', JSON.stringify(form))
      assert.equal(transaction[1], at(rows, i, 'kind'))
      mustBeSigned(networkId, transaction)
    }
    assert.equal(offset, signed.length)
  })
}

function at(rows: Float64Array, i: number, column: keyof typeof planColumn): number {
  return readPlannedTransactionField(rows, i, planColumn[column])
}

function mustBeSigned(networkId: string, transaction: Uint8Array): void {
  const key = createPublicKey({
    key: Buffer.concat([SPKI_PREFIX, transaction.subarray(8, 40)]),
    format: 'der',
    type: 'spki',
  })
  const message = Buffer.concat([bytesOfHex(networkId), transaction.subarray(0, -64)])
  assert.ok(verify(null, message, key, transaction.subarray(-64)))
}

test('a high rate is signed before the run if it fits, and during the run as far as the cores can', () => {
  const isBefore = (rate: number, fitsBefore: boolean) => {
    const arrivals = { process: 'poisson', schedule: [{ rate, forMs: 1_000 }] } as const
    return planSigning(arrivals, { shards: 1, accountsPerShard: 1 }, 2, { fitsBefore }).isBefore
  }
  assert.deepEqual([isBefore(16_000, true), isBefore(16_001, true)], [false, true])
  assert.deepEqual([isBefore(32_000, false), isBefore(32_001, false)], [false, true])
})
