import assert from 'node:assert/strict'
import { cpSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import type { ValidatorStatus } from '@shardnet/operator/local'
import {
  freeze,
  holdDrain,
  holdStandby,
  mustHaveLedger,
  mustPassAudit,
  mustReach,
  signalAll,
  startScale,
  untilPhase,
  upWithLedger,
} from './steps.ts'
import { LocalTestnet } from '../local-testnet.ts'

async function loseRootSecret(testnet: LocalTestnet): Promise<void> {
  const secret = join((await testnet.status()).folder, 'root.secret')
  renameSync(secret, `${secret}.lost`)
  await testnet.expect('scale 1', /^1 .*root secret\s.*\sis\s+lost.*shardnet scale 2 /s)
  await testnet.expect('send', /^0 /)
  assert.equal((await testnet.status()).generations.length, 1)
  await mustReach(testnet, 'scale 2', 1)
  renameSync(`${secret}.lost`, secret)
}

async function freezeShard(testnet: LocalTestnet): Promise<void> {
  const release = await holdDrain(testnet)
  const first = startScale(testnet, '1')
  await first.says(/Attempt 1 .* waits for shard 1/)
  await testnet.expect('fault pause --shard 1 --for 1h', /^0 /)
  await release()
  const named = 'Generation 1 has resumed: attempt 1 timed out, waiting for shard 1'
  await testnet.expect('scale 1 --drain-timeout 1ms', new RegExp(`^1 .*${named}`, 's'))
  await testnet.expect(first, new RegExp(`^1 .*${named}`, 's'))
  await testnet.expect('status', new RegExp(`${named}.*Resharding: standby 4/4`, 's'))
  await testnet.expect('send --from 0/2 --to 0/3', /^0 /)
  await mustReach(testnet, 'scale 2', 1)
  await testnet.expect('fault clear', /^0 /)
}

async function deleteDisk(testnet: LocalTestnet, validator?: ValidatorStatus): Promise<void> {
  assert.ok(validator)
  freeze([validator])
  rmSync(validator.dataDirectory, { recursive: true, maxRetries: 3 })
  signalAll([validator], 'SIGKILL')
  await testnet.untilStatus(`${validator.name} is back`, ({ validators, otherValidators }) =>
    [...validators, ...otherValidators].some(
      ({ name, state, pid }) =>
        name === validator.name && pid !== validator.pid && ['running', 'standby'].includes(state),
    ),
  )
}

async function deleteDisks(testnet: LocalTestnet): Promise<void> {
  const release = await holdDrain(testnet)
  await holdStandby(testnet)
  const scale = startScale(testnet, '1')
  // No attempt begins until this one is activated again.
  await deleteDisk(testnet, (await untilPhase(testnet, 'standby', /stands by/)).otherValidators[2])
  await testnet.expect('fault clear', /^0 /)
  const { validators, otherValidators } = await untilPhase(testnet, 'draining', /for shard 1/)
  await Promise.all([deleteDisk(testnet, validators[6]), deleteDisk(testnet, otherValidators[3])])
  await release()
  assert.match(await mustReach(testnet, scale, 3), /a supply of 2,000,000,000,/)
  // The predecessor is gone, so only its own committee has the state.
  await deleteDisk(testnet, (await testnet.status()).validators[3])
}

/** As docs/how-to/runbooks.md copies them from a cluster. */
async function copyDisks(testnet: LocalTestnet): Promise<void> {
  const evidence = join(testnet.home, 'evidence')
  const { generations, networkId: newest } = await testnet.status()
  for (const { network, networkId, genesisFile, validators } of generations) {
    const name = networkId === newest ? 'genesis' : `genesis-${network.generation}`
    cpSync(genesisFile, join(evidence, `${name}.json`))
    for (const each of validators) {
      const claim = `data-${networkId.slice(0, 8)}-${each.name}`
      cpSync(each.dataDirectory, join(evidence, claim), { recursive: true })
    }
  }
}

test('a resharding keeps the ledger despite a lost root secret, a frozen shard and deleted disks', async (context) => {
  const testnet = await upWithLedger(context)
  const { networkId } = await testnet.status()
  const put = await testnet.expect('send put --from 1/2 --cell key --value v --json -', /^0 /)
  const [, key] = /"cell": "(\w+)"/.exec(put) ?? []
  await testnet.expect(`send get --from 0/0 --cell ${key}`, /^2 .*of shard 1, .* such as 1\/0/)
  await testnet.expect(`send get --cell ${key}`, /^0 .*of shard 1, read "v"/)
  await loseRootSecret(testnet)
  await freezeShard(testnet)
  await deleteDisks(testnet)
  await mustHaveLedger(testnet)
  await testnet.expect(`send get --cell ${key}`, /^0 .*of shard 0, read "v"/)
  await testnet.expect('send deal --payer 0/5=3 --payer 1/5=4 --payee 1/6=7', /^0 .*SETTLED/s)
  await testnet.expect(`verify account ${key} --genesis ${networkId}`, /^2 .*that of generation 1/)
  await testnet.expect('check', /^0 Safety check passed .*inherited by generation 3: passed/s)
  await mustPassAudit(testnet, 3)
  await copyDisks(testnet)
  await testnet.expect('check evidence', /^0 .*inherited by generation 3: passed/s)
  rmSync(join(testnet.home, 'evidence', 'genesis-1.json'))
  await testnet.expect(
    'check evidence',
    /^3 Safety not checked: the inherited state of generation 3/,
  )
})

test('a fault that is active at the handover makes no step happen twice', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  await testnet.expect('up --detach --shards 1', /^0 /)
  await testnet.expect('scale 1 --set shards=2', /^2 .*--set: expected another field/s)
  await testnet.expect('fault kill 0/1 --for 5m', /^0 /)
  await testnet.expect('scale 1 --validators 5', /^0 /)
  const log = readFileSync(join((await testnet.status()).folder, 'supervisor.log'), 'utf8')
  assert.equal(log.match(/removeShard/g)?.length, 1, log)
  await testnet.expect('down --check', /^0 /)
})
