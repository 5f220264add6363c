/** Made-up answers of an RPC node, with which tests show the testnet's page in chosen states. */
import type {
  ChainRow,
  Overview,
  SearchResult,
  ShardRow,
  TransactionView,
} from '@shardnet/rpc-node/views'

const NOW_MS = Date.UTC(2026, 0, 1, 12)
const hex = (digits: string): string => digits.repeat(64 / digits.length)
const listOf = <Item>(length: number, itemAt: (at: number) => Item): Item[] =>
  Array.from({ length }, (_, at) => itemAt(at))

export const NO_DATA: Overview = {
  name: 'demo',
  nowMs: NOW_MS,
  state: 'Starting',
  reasons: [],
  sentence: 'The testnet has no genesis yet.',
  network: null,
  figures: { committedPerSecond: null, insideMs: null, acrossMs: null, inFlight: null },
  shards: [],
  chains: [],
  series: { timesMs: [], committed: [], insideMs: [], acrossMs: [] },
  periods: [],
}

/** A testnet under load. Its last shard has no quorum, and the one before has a validator down. */
export function troubled(shards: number, validatorsPerShard: number): Overview {
  const unusual = [['down', 'cutOff', 'notReady'], ['down']] as const
  const rowOf = (shard: number): ShardRow => ({
    shard,
    state: shard === shards - 1 ? 'noQuorum' : 'committing',
    height: 12_345 + shard,
    validators: listOf(validatorsPerShard, (seat) => {
      const state = unusual[shards - 1 - shard]?.[seat] ?? 'ready'
      return {
        name: `${shard}/${seat}`,
        state,
        note: state === 'ready' ? null : 'Fault f2 affects it.',
      }
    }),
    blocks: listOf(shard === shards - 1 ? 40 : 100, (at) => ({
      height: at,
      timeMs: NOW_MS - 30_000 + at * 300,
      transactions: (at * 37 + shard * 11) % 90,
      credits: (at * 13) % 30,
      skippedViews: shard === shards - 2 && at % 16 === 15 ? 1 : 0,
    })),
  })
  const wave = (mean: number) => listOf(600, (at) => mean * (1 + Math.sin(at / 7) / 8))
  return {
    ...NO_DATA,
    state: 'Unavailable',
    reasons: ['QuorumMissing', 'FaultActive'],
    sentence: `Shard ${shards - 1} has no quorum: too few of its validators are ready (fault f2).`,
    network: { generation: 1, networkId: hex('9e'), shards, validatorsPerShard },
    figures: { committedPerSecond: 12_504.3, insideMs: 61, acrossMs: 1420, inFlight: 37 },
    shards: listOf(shards, rowOf),
    series: {
      timesMs: listOf(600, (at) => NOW_MS - (600 - at) * 1000),
      committed: wave(12_000),
      insideMs: wave(60),
      acrossMs: wave(420),
    },
    periods: [
      { kind: 'resharding', label: '2 → 4 shards', fromMs: NOW_MS - 4e5, untilMs: NOW_MS - 39e4 },
      { kind: 'fault', label: 'f1: kill 2/0', fromMs: NOW_MS - 40_000, untilMs: null },
      { kind: 'fault', label: 'f2: partition 3/1', fromMs: NOW_MS - 18_000, untilMs: null },
    ],
  }
}

const CHAIN_STATES: readonly Partial<ChainRow>[] = [
  { head: null },
  { confirmed: 1_400, isFull: true, oldest: 176, gap: { first: 97, last: 175 } },
  { failure: 'block 1,201 has another hash here' },
  { pool: 2_500, gasPerSecond: 0 },
]

/** The testnet of {@link troubled} with a chain on each of four shards, none of which is well. */
export const TROUBLED_CHAINS: Overview = {
  ...troubled(4, 4),
  chains: CHAIN_STATES.map((state, index) => ({
    index,
    chainId: 176_726_880_000_100 + index,
    shard: index,
    failure: null,
    isFull: false,
    head: { number: 1_200, timeMs: NOW_MS },
    confirmed: 1_200,
    pool: 0,
    newest: [],
    oldest: 0,
    gap: null,
    gasPerSecond: 12_345_678,
    ...state,
  })),
}

const legOf = (name: TransactionView['legs'][number]['name'], shard: number, ms: number[]) => {
  const [from = 0, until] = ms.map((each) => NOW_MS - 2000 + each)
  return {
    name,
    shard,
    height: until === undefined ? null : 41,
    fromMs: from,
    untilMs: until ?? null,
  }
}
const PAID = [legOf('proposed', 0, [0, 110]), legOf('executed', 0, [110, 170])]

export const DONE: TransactionView = {
  id: hex('3fa5b586'),
  kind: 'transfer',
  payer: { address: hex('4000e1c7'), shard: 0, amount: 1500 },
  payees: [{ address: hex('c000773a'), shard: 1, amount: 1500 }],
  result: 'OK',
  height: 41,
  timeMs: NOW_MS - 1890,
  generation: 1,
  fee: 1,
  state: 'done',
  sentence: 'Shard 1 has credited it.',
  deal: null,
  legs: [...PAID, legOf('relayed', 1, [170, 460]), legOf('credited', 1, [460, 520])],
}

export const WAITING: TransactionView = {
  ...DONE,
  state: 'waiting',
  sentence: 'It waits for shard 1, which has no quorum.',
  legs: [...PAID, legOf('relayed', 1, [170])],
}

const DEAL: TransactionView = {
  ...DONE,
  kind: 'lock',
  payees: [...DONE.payees, { address: hex('80a1'), shard: 2, amount: 7 }],
  generation: 0,
  state: 'failed',
  sentence: 'The deal was aborted.',
  deal: {
    id: hex('de'),
    decision: 'ABORTED',
    payers: [
      { ...DONE.payer, lock: { id: DONE.id, result: 'LOCKED' } },
      {
        address: hex('c1'),
        shard: 1,
        amount: 7,
        lock: { id: hex('10c4'), result: 'INSUFFICIENT' },
      },
    ],
  },
  legs: [...PAID, legOf('decided', 0, [170, 900])],
}
const LISTED = [{ ...DONE, result: null, height: null }, DONE, { ...DEAL, result: 'INSUFFICIENT' }]
const BLOCK = { height: 41, timeMs: NOW_MS, hash: hex('b1'), transactions: 30, credits: 1 }

/** Each kind of result by the text that finds it, with what the page has to say. */
export const RESULTS: Readonly<Record<string, readonly [SearchResult, RegExp]>> = {
  deal: [
    { kind: 'transaction', transaction: DEAL },
    /Failed[^]*decided[^]*730 ms[^]*pay 1,500[^]*pay 7[^]*as INSUFFICIENT[^]*ABORTED/,
  ],
  address: [
    {
      kind: 'address',
      address: hex('40'),
      shard: 0,
      balance: `${2n ** 64n}`,
      isSilent: false,
      transactions: LISTED,
    },
    /18,446,744,073,709,551,616[^]*waiting[^]*debited[^]*2 payees/,
  ],
  blocks: [
    {
      kind: 'blocks',
      height: 41,
      blocks: listOf(2, (shard) => ({ ...BLOCK, shard, skippedViews: shard, indexed: [DONE] })),
    },
    /Height 41[^]*Shard 1[^]*30 transactions and 1 credit, after 1 skipped view/,
  ],
  unknown: [{ kind: 'unknown', coverage: 'The index covers one hour.' }, /Not found[^]*one hour/],
  'invalid&<b>': [
    { kind: 'invalid', expected: 'an id, an address or a height' },
    /invalid&<b>\s+Expected an id, an address or a height\./,
  ],
}
