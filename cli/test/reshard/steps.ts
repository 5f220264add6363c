/** Steps and checks for tests that reshard a testnet by commands, and hold each phase. */
import assert from 'node:assert/strict'
import { readFileSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { TestContext } from 'node:test'
import { AdminClient } from '@shardnet/node/client'
import {
  formatAddressBook,
  loadNodeConfig,
  deriveBearerToken,
  writeFileDurably,
} from '@shardnet/node/config'
import type { ReshardingStatus, TestnetStatus, ValidatorStatus } from '@shardnet/operator/local'
import { LocalTestnet, type Running } from '../local-testnet.ts'

const ACCOUNTS_PER_SHARD = 1_000
/** Not of the genesis, and in the last slot: it is in the last shard of every layout. */
const STRANGER = 'f'.repeat(64)

/** Two shards of four, with a cell and a balance that no genesis has. */
export async function upWithLedger(
  context: TestContext,
  protocol: object = {},
): Promise<LocalTestnet> {
  const testnet = LocalTestnet.forTest(context)
  const spec = { shards: 2, protocol, genesis: { accountsPerShard: ACCOUNTS_PER_SHARD } }
  testnet.writeTestnet('local', spec, 'testnet.json')
  await testnet.expect('up testnet.json --detach', /^0 /)
  await Promise.all([
    testnet.expect('send put --from 1/1 --cell note --value kept', /^0 /),
    testnet.expect(`send --from 0/1 --to ${STRANGER} --amount 7`, /^0 /),
  ])
  return testnet
}

/** A `scale` whose drain waits for as long as a slow machine holds it. */
export function startScale(testnet: LocalTestnet, words: string): Running {
  return testnet.start(`scale ${words} --drain-timeout 1h`)
}

/** Awaits a change that succeeds, after which this generation serves. Returns what it printed. */
export async function mustReach(
  testnet: LocalTestnet,
  command: string | Running,
  generation: number,
): Promise<string> {
  const text = await testnet.expect(command, /^0 .*Testnet \S+ has \d+ shards? x /s)
  assert.equal((await testnet.status()).network?.generation, generation, text)
  return text
}

export function untilPhase(
  testnet: LocalTestnet,
  phase: ReshardingStatus['phase'],
  message = /./,
): Promise<TestnetStatus> {
  return testnet.untilStatus(
    `${phase} with ${message}`,
    ({ supervisor, resharding }) =>
      supervisor !== null && resharding?.phase === phase && message.test(resharding.message),
  )
}

/** Holds the standby: shard 0 answers a successor, but has no quorum. `fault clear` ends it. */
export async function holdStandby(testnet: LocalTestnet): Promise<void> {
  await testnet.expect('fault pause --shard 0 --validator 2,3 --for 1h', /^0 /)
}

/** Holds a drain: both shards commit, but no marker passes. Returns what lets them pass. */
export async function holdDrain(testnet: LocalTestnet): Promise<() => Promise<void>> {
  const { validators } = await testnet.status()
  const peers = inShard(validators, 1).map(({ shard, validator }) => ({ shard, validator }))
  const admins = await Promise.all(inShard(validators, 0).map(adminOf))
  const rule = { id: 'markers', peers, isPartitioned: true, forMs: 3_600_000 }
  await Promise.all(admins.map((admin) => admin.putLinks([rule])))
  return async () => {
    await Promise.all(admins.map((admin) => admin.clearLinks(rule.id)))
  }
}

/**
 * Takes the predecessor's addresses from the successor. Unlike a signal, that outlasts the
 * processes. Returns what gives them back.
 */
export async function hidePredecessor(testnet: LocalTestnet): Promise<() => Promise<void>> {
  const successor = (await testnet.status()).generations.at(-1) ?? assert.fail('no generation')
  const file = join(dirname(successor.genesisFile), 'predecessor.json')
  const book = readFileSync(file)
  const empty = Buffer.from(formatAddressBook([]))
  testnet.env['NODE_OPTIONS'] = `--import=${import.meta.resolve('./keep-hidden.ts')}`
  for (const each of [`${file}.hidden`, file]) await writeFileDurably(each, empty)
  return () => {
    rmSync(`${file}.hidden`)
    return writeFileDurably(file, book)
  }
}

/** Stops processes behind the supervisor's back. Returns what continues them. */
export function freeze(validators: readonly ValidatorStatus[]): () => void {
  signalAll(validators, 'SIGSTOP')
  return () => signalAll(validators, 'SIGCONT')
}

/** The cell and the balance of `up` are there, and the genesis accounts still pay. */
export async function mustHaveLedger(testnet: LocalTestnet): Promise<void> {
  const { networkId } = await testnet.untilStatus('running', ({ state }) => state === 'running')
  await Promise.all([
    testnet.expect('send get --from 1/1 --cell note', /^0 .*: OK .*, read "kept"\n/),
    testnet.expect(`verify account ${STRANGER} --genesis ${networkId}`, /^0 .*: balance 7\n/),
  ])
}

/** Stops the testnet; the audit has compared what each of these generations inherited. */
export async function mustPassAudit(
  testnet: LocalTestnet,
  ...successors: readonly number[]
): Promise<string> {
  const text = await testnet.expect('down --check', /^0 .*Safety check passed .*supply holds\)/s)
  const compared = [...text.matchAll(/inherited by generation (\d+): passed/g)]
  assert.deepEqual(
    compared.map(([, generation]) => Number(generation)),
    successors,
    text,
  )
  return text
}

function inShard(validators: readonly ValidatorStatus[], shard: number): ValidatorStatus[] {
  return validators.filter((each) => each.shard === shard)
}

export function signalAll(validators: readonly ValidatorStatus[], signal: NodeJS.Signals): void {
  for (const { pid, name } of validators)
    process.kill(pid ?? assert.fail(`${name} is down`), signal)
}

async function adminOf(validator: ValidatorStatus): Promise<AdminClient> {
  const { dataDirectory } = validator
  const { admin } = await loadNodeConfig(join(dirname(dataDirectory), 'node.json'))
  assert.ok(admin)
  const secret = readFileSync(join(dataDirectory, '../../../../admin.secret'), 'utf8').trim()
  return new AdminClient(admin.listen, deriveBearerToken(secret, validator))
}
