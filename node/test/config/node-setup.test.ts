import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { computeAuthorAllowance, computeProposerAllowance } from '@shardnet/protocol/consensus'
import * as fc from 'fast-check'
import { hashAccountTable } from '../../src/config/accounts.ts'
import { diskBytesNeeded } from '../../src/config/disk-budget.ts'
import { formatGenesis } from '../../src/config/genesis.ts'
import { computeNetworkId } from '@shardnet/client/genesis'
import {
  formatAddressBook,
  parseAddressBook,
  type NodeConfigInput,
} from '../../src/config/node-config.ts'
import { loadNodeSetup } from '../../src/config/node-setup.ts'
import { ConfigError } from '../../src/config/problems.ts'
import { splitAddress } from '../../src/config/address.ts'
import { saveValidatorKeys } from '../../src/config/validator-keys.ts'
import { createTestGenesis } from './test-genesis.ts'
import { withFolder } from '../with-folder.ts'

const table = Uint8Array.from({ length: 2 * 10 * 64 }, (_, index) => index % 251)
const accounts = { perShard: 10, balance: '5', tableHash: hashAccountTable(table) }
const { genesis, keys } = createTestGenesis({ accounts })

const config: NodeConfigInput = {
  format: 1,
  shard: 1,
  validator: 2,
  dataDirectory: 'data',
  genesisFile: 'genesis.json',
  accountsFile: 'accounts.bin',
  keyFile: 'validator.key',
  peersFile: 'peers.json',
  listen: { p2p: '127.0.0.1:0', http: '[::1]:8080' },
}

/** A folder as a launcher prepares it, with some of it replaced. */
async function withValidator(
  changes: object,
  use: (configFile: string, folder: string) => Promise<void>,
): Promise<void> {
  await withFolder(async (folder) => {
    const seat = keys[1]?.[2]
    assert.ok(seat !== undefined)
    await saveValidatorKeys(join(folder, 'validator.key'), seat)
    await writeFile(join(folder, 'genesis.json'), formatGenesis(genesis))
    await writeFile(join(folder, 'accounts.bin'), table)
    await writeFile(
      join(folder, 'peers.json'),
      formatAddressBook([{ shard: 0, validator: 0, address: 'localhost:1' }]),
    )
    await writeFile(join(folder, 'node.json'), JSON.stringify({ ...config, ...changes }))
    await use(join(folder, 'node.json'), folder)
  })
}

test('a validator finds all that its configuration names, beside it', async () => {
  await withValidator({}, async (file, folder) => {
    const setup = await loadNodeSetup(file)
    assert.equal(setup.config.dataDirectory, join(folder, 'data'))
    assert.equal(setup.config.diskBytesMax, 8 * 2 ** 30)
    assert.deepEqual(setup.config.limits, {
      clientConnectionsMax: 1_024,
      pendingTransactionsMax: 8_192,
    })
    assert.equal(setup.networkId, computeNetworkId(genesis))
    assert.equal(setup.keys.blsKey, genesis.committees[1]?.members[2]?.blsKey)
    assert.deepEqual(await setup.loadAccounts(), table.subarray(10 * 64))
    assert.deepEqual(setup.peers, [{ shard: 0, validator: 0, address: 'localhost:1' }])
  })
})

test('an invalid configuration reports all its problems at once', async () => {
  const changes = {
    format: 9,
    shard: -1,
    listen: { p2p: 'nowhere', http: '127.0.0.1:70000', extra: 1 },
    diskBytesMax: 1.5,
    dataDirectory: '',
  }
  await withValidator(changes, async (file) => {
    await assert.rejects(loadNodeSetup(file), (error) => {
      assert.ok(error instanceof ConfigError)
      assert.deepEqual(
        error.problems.map(({ path, expected }) => `${path}: ${expected}`),
        [
          'format: 1',
          'shard: at least 0',
          'dataDirectory: a length of at least 1',
          'listen.p2p: host:port',
          'listen.http: host:port',
          'listen.extra: no such field',
          'diskBytesMax: a whole number',
        ],
      )
      return true
    })
  })
})

test('a first generation needs a table of accounts, and a successor its predecessor', async () => {
  const swapped = { accountsFile: undefined, predecessorFile: 'old.json' }
  const successor = formatGenesis(createTestGenesis({ predecessor: 'ab'.repeat(32) }).genesis)
  await withValidator(swapped, async (file, folder) => {
    await assert.rejects(
      loadNodeSetup(file),
      /accountsFile: expected the table.*predecessorFile: expected nothing/s,
    )
    await writeFile(join(folder, 'genesis.json'), successor)
    assert.equal((await loadNodeSetup(file)).config.predecessorFile, join(folder, 'old.json'))
    await writeFile(file, JSON.stringify(config))
    await assert.rejects(
      loadNodeSetup(file),
      /predecessorFile: expected the address book of network abab/,
    )
  })
})

test("a successor's disk holds its share of the first generation's accounts", () => {
  const neededBy = (shards: number, perShard: number) =>
    diskBytesNeeded({ ...genesis, accounts: { shards, perShard } })
  assert.equal(neededBy(8, 1_000), neededBy(genesis.shards, 4_000))
})

test('the budget holds what each author and f proposers may log in two epochs without ordering it', () => {
  const neededBy = (validatorsPerShard: number, certificates: 'bls' | 'ed25519' = 'bls') =>
    diskBytesNeeded({
      ...genesis,
      validatorsPerShard,
      protocol: { ...genesis.protocol, certificates },
    })
  const { batchBytesMax, epochBlocks } = genesis.protocol
  const author = computeAuthorAllowance(batchBytesMax)
  const proposer = computeProposerAllowance(batchBytesMax)
  assert.equal(neededBy(6) - neededBy(5), 2 * author)
  assert.equal(neededBy(7) - neededBy(6), 2 * (author + proposer))
  // A block logs four certificates, each of which may list a vote of every member.
  assert.equal(neededBy(6, 'ed25519') - neededBy(5, 'ed25519'), 2 * (author + 4 * 64 * epochBlocks))
})

test('files that do not belong together are refused', async () => {
  await withValidator({ validator: 3 }, async (file) => {
    await assert.rejects(
      loadNodeSetup(file),
      /keyFile: expected the keys of validator 3 of shard 1 .* validator 2 of shard 1/,
    )
  })
  await withValidator({ shard: 2, validator: 4 }, async (file) => {
    await assert.rejects(
      loadNodeSetup(file),
      /shard: expected below 2 .*\n.*validator: expected below 4/,
    )
  })
  await withValidator({ accountsFile: 'genesis.json' }, async (file) => {
    const setup = await loadNodeSetup(file)
    await assert.rejects(setup.loadAccounts(), /expected the table with hash/)
  })
  await withValidator({ genesisFile: 'none.json' }, async (file) => {
    await assert.rejects(loadNodeSetup(file), /none\.json: expected a readable file, got ENOENT/)
  })
})

test('a budget that cannot hold three epochs is refused with the one that can', async () => {
  const needed = diskBytesNeeded(genesis)
  await withValidator({ diskBytesMax: needed - 1 }, (file) =>
    assert.rejects(loadNodeSetup(file), new RegExp(`diskBytesMax: expected at least ${needed} `)),
  )
  await withValidator({ diskBytesMax: needed }, (file) => assert.doesNotReject(loadNodeSetup(file)))
})

test('an address book names each seat once', () => {
  const peers = [
    { shard: 0, validator: 1, address: '10.0.0.1:9000' },
    { shard: 0, validator: 1, address: '10.0.0.2:9000' },
  ]
  assert.deepEqual(parseAddressBook(formatAddressBook(peers.slice(0, 1))).peers, peers.slice(0, 1))
  assert.throws(
    () => parseAddressBook(formatAddressBook(peers)),
    /peers\[1\]: expected each seat once/,
  )
  assert.throws(() => parseAddressBook('{"format":1}'), /peers: expected an array, got nothing/)
})

test('splitAddress returns host and port, or null for anything but host:port', async () => {
  assert.deepEqual(splitAddress('127.0.0.1:9000'), { host: '127.0.0.1', port: 9_000 })
  assert.deepEqual(splitAddress('[::1]:0'), { host: '::1', port: 0 })
  assert.deepEqual(splitAddress('shard-0.demo.svc:65535'), {
    host: 'shard-0.demo.svc',
    port: 65_535,
  })
  for (const text of [
    '',
    ':1',
    'a:',
    'a',
    'a:65536',
    '::1:80',
    '[::1]',
    'a b:1',
    'http://a:1',
    '-a:1',
    'a:1 ',
    'a:01234567',
  ]) {
    assert.equal(splitAddress(text), null, text)
  }
  await fc.assert(
    fc.property(fc.domain(), fc.integer({ min: 0, max: 65_535 }), (host, port) => {
      assert.deepEqual(splitAddress(`${host}:${port}`), { host, port })
    }),
  )
})

test('a data folder of a later format is refused before anything in it is read', async () => {
  await withValidator({ dataDirectory: '.' }, async (file, folder) => {
    await writeFile(join(folder, 'format'), '1\n')
    await loadNodeSetup(file)
    await writeFile(join(folder, 'format'), '2\n')
    const message = /format: expected format 1, got "2": nothing in the folder was changed/
    await assert.rejects(loadNodeSetup(file), { name: 'ConfigError', message })
  })
})
