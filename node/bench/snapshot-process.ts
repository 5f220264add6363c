/** One stage of the snapshot bench: `write|join|epochs FOLDER ACCOUNTS`. Prints figures as JSON. */
import { closeSync, fstatSync, openSync, readFileSync, readSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { ACCOUNTS_MAX, Ledger } from '@shardnet/protocol/ledger'
import { KeyedHash, must, mustHold } from '@shardnet/protocol/primitives'
import {
  draftSnapshot,
  Join,
  readSnapshot,
  StateServer,
  type SnapshotDraft,
} from '@shardnet/protocol/snapshot'
import {
  batchOf,
  blockOf,
  parametersOf,
  snapshotContextOf,
  snapshotLinkOf,
  testAccount,
} from '@shardnet/protocol/testing'

type Figures = Record<string, number>

/** Transfers of 168 bytes in 4 MiB. */
const BLOCK_TRANSFERS = 24_966
const BATCH_TRANSFERS = 3_000
const ACCOUNT_BYTES = 56
const SMALL_ACCOUNTS = 10_000
const TURNS = [0, 1, 2]
const [stage, folder = '', accountsText] = process.argv.slice(2)
const accounts = Number(accountsText)
const servedPath = resolve(folder, 'served')
const joinedPath = resolve(folder, 'joined')
const parameters = parametersOf(0, 1, { accountsMax: ACCOUNTS_MAX })
const context = snapshotContextOf({ parameters })
const hash = new KeyedHash(1, 2)

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}

function timed<T>(work: () => T): { readonly value: T; readonly ms: number } {
  const start = cpuMs()
  return { value: work(), ms: cpuMs() - start }
}

function accountAt(index: number): ReturnType<typeof testAccount> {
  return testAccount(0, 1, index, Infinity)
}

function genesisRowsOf(count: number): Uint8Array {
  const rows = new Uint8Array(count * 64)
  for (let i = 0; i < count; i++) rows.set(accountAt(i).address, i * 64 + 32)
  return rows
}

/** Returns the time of each chunk by the clock, and the longest by the coarser processor time. */
function save(path: string, draft: SnapshotDraft): { slicesMs: number[]; longestMs: number } {
  const file = openSync(path, 'w')
  const slicesMs: number[] = []
  let [longestMs, startMs, startCpuMs] = [0, performance.now(), cpuMs()]
  for (const chunk of draft.chunks) {
    slicesMs.push(performance.now() - startMs)
    longestMs = Math.max(longestMs, cpuMs() - startCpuMs)
    writeFileSync(file, chunk)
    startMs = performance.now()
    startCpuMs = cpuMs()
  }
  closeSync(file)
  return { slicesMs, longestMs }
}

function fullBlockMs(ledger: Ledger, nonce: number): number {
  const step = Math.floor(accounts / BLOCK_TRANSFERS)
  const transfers = Array.from({ length: BLOCK_TRANSFERS }, (_, i) => ({
    from: accountAt(i * step),
    nonce,
    to: [{ address: accountAt(i * step + 1).address, amount: 1 }],
  }))
  const batches = []
  while (transfers.length > 0) batches.push(batchOf(transfers.splice(0, BATCH_TRANSFERS)))
  const block = blockOf(ledger, { batches })
  const { value, ms } = timed(() => ledger.executeBlock(block))
  mustHold(value.resultCounts[0] === BLOCK_TRANSFERS, 'measured transfers succeed')
  return ms
}

function measureWrite(): Figures {
  const rows = genesisRowsOf(accounts)
  const { value: ledger, ms: hashMs } = timed(() => Ledger.genesis(parameters, rows, 1000, hash))
  const blockMs = Math.min(...TURNS.map((nonce) => fullBlockMs(ledger, nonce)))
  const frozen = timed(() => ledger.freeze())
  const written = timed(() =>
    save(servedPath, draftSnapshot(frozen.value, snapshotLinkOf(ledger, 1), context)),
  )
  const slices = written.value.slicesMs.toSorted((a, b) => a - b)
  return {
    stateHashSeconds: hashMs / 1000,
    fullBlockMs: blockMs,
    freezeMs: frozen.ms,
    snapshotWriteSeconds: written.ms / 1000,
    snapshotSliceP99Ms: slices[Math.floor(slices.length * 0.99)] ?? 0,
    snapshotSliceMaxMs: written.value.longestMs,
  }
}

/** Three peers answer in the order of the requests. Returns the bytes of both directions. */
function fetchFile(epoch: number): number {
  const file = openSync(servedPath, 'r')
  const files = [{ epoch, bytes: fstatSync(file).size }]
  const server = new StateServer(context)
  const join = new Join({ ...context, self: 3, size: 4, epochMin: 1, timeoutMs: 5000 })
  const queue = join.requests(0)
  let total = 0
  for (const { to, bytes } of queue) {
    const reads = server.answer(bytes, files)
    let step = reads.next()
    while (step.done !== true) {
      const range = new Uint8Array(step.value.length)
      readSync(file, range, { position: step.value.offset })
      step = reads.next(range)
    }
    const answer = must(step.value, 'an answer')
    total += bytes.length + answer.length
    join.onAnswer(to, answer, 0)
    queue.push(...join.requests(0))
  }
  closeSync(file)
  save(joinedPath, must(join.draft, 'the join is complete'))
  return total
}

/** The time includes that of the peers. */
function timeJoin(epoch: number): { readonly value: number; readonly ms: number } {
  return timed(() => {
    const bytes = fetchFile(epoch)
    readSnapshot(readFileSync(joinedPath), context, hash)
    return bytes
  })
}

function measureJoin(): Figures {
  const { value: bytes, ms } = timeJoin(1)
  return {
    joinSeconds: ms / 1000,
    joinMegabytes: (process.resourceUsage().maxRSS * 1024) / 1e6,
    joinBytesToState: bytes / (accounts * ACCOUNT_BYTES),
  }
}

function measureEpochs(): Figures {
  const ledger = Ledger.genesis(parameters, genesisRowsOf(SMALL_ACCOUNTS), 1000, hash)
  const figures: Figures = {}
  for (const epoch of [10, 100, 1000]) {
    save(servedPath, draftSnapshot(ledger.freeze(), snapshotLinkOf(ledger, epoch), context))
    const joins = TURNS.map(() => timeJoin(epoch))
    figures[`joinEpoch${epoch}Bytes`] = Math.max(...joins.map(({ value }) => value))
    figures[`joinEpoch${epoch}Ms`] = Math.min(...joins.map(({ ms }) => ms))
  }
  return figures
}

const measure = stage === 'write' ? measureWrite : stage === 'join' ? measureJoin : measureEpochs
console.log(JSON.stringify(measure()))
