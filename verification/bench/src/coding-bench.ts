import { measureCodingCosts } from '@shardnet/node/bench'
import { AccountSigner, AdminClient, StreamClient } from '@shardnet/node/client'
import { accountSeed, accountSlot, DEFAULT_PROTOCOL, loadNodeConfig } from '@shardnet/node/config'
import { joinBytes, must } from '@shardnet/protocol/primitives'
import { addressOf } from '@shardnet/protocol/wire'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { benchDocument, type BenchTestnet, withBenchTestnet } from './bench-testnet.ts'
import type { BenchContext } from './context.ts'
import type { Figures } from './figures.ts'

const VALIDATORS = 16
const UPLINK = { bytesPerSecond: 2_500_000, isShared: true, latencyMs: 50 }
const AUTHORS = [0, 5, 10]
/** Few and long, so that the processors of one machine are not the limit. */
const TRANSFERS = 8
const BATCH_BYTES = DEFAULT_PROTOCOL.batchBytesMax
const POLL_MS = 10
const SPREAD_MS_MAX = 60_000
/** For answers to members that asked for a batch while it was on its way. */
const SETTLE_MS = 6_000

/** The erasure kernel; beside the package that `SHARDNET_OTHER_CODER` is the folder of, if any. */
export async function measureCoding(): Promise<Figures> {
  const [own, other] = measureCodingCosts(process.env['SHARDNET_OTHER_CODER'])
  const { encodeMs, decodeMs } = must(own, 'the kernel is measured')
  return {
    chunkEncodeMs: encodeMs,
    chunkDecodeMs: decodeMs,
    ...(other && {
      chunkEncodeSpeedUp: other.encodeMs / encodeMs,
      chunkDecodeSpeedUp: other.decodeMs / decodeMs,
    }),
  }
}

/**
 * One full batch to 16 validators behind slow uplinks. Nothing is switched: an author sends its
 * first batch whole, learns its uplink from that, and sends the second one in chunks.
 */
export function measureChunks(context: BenchContext): Promise<Figures> {
  const base = benchDocument()
  const document = { ...base, spec: { ...base.spec, validatorsPerShard: VALIDATORS } }
  const measure = async (testnet: BenchTestnet): Promise<Figures> => {
    await slowUplinks(testnet)
    const whole: number[] = []
    const coded: number[] = []
    for (const author of AUTHORS) {
      whole.push(await spreadMsOf(testnet, { author, turn: 0 }, context))
      coded.push(await spreadMsOf(testnet, { author, turn: 1 }, context))
    }
    const [spreadWholeMs, spreadCodedMs] = [medianOf(whole), medianOf(coded)]
    return { spreadWholeMs, spreadCodedMs, spreadSpeedUp: spreadWholeMs / spreadCodedMs }
  }
  return withBenchTestnet(context.signal, measure, document)
}

async function slowUplinks({ status }: BenchTestnet): Promise<void> {
  for (const { dataDirectory } of status.validators) {
    const { admin } = await loadNodeConfig(join(dirname(dataDirectory), 'node.json'))
    const { listen, tokenFile } = must(admin, 'a local validator has an admin API')
    const client = new AdminClient(listen, readFileSync(tokenFile, 'utf8').trim())
    const rule = { id: 'uplink', direction: 'outbound', peers: 'all', forMs: 600_000 } as const
    const put = () => client.putLinks([{ ...rule, ...UPLINK }])
    // Sixteen validators that have just started may keep a small machine busy for a while.
    const retry = () => sleep(SETTLE_MS).then(put)
    await put().catch(retry).catch(retry).catch(retry)
  }
}

/** From the batch in its author's log to the batch in all logs. */
async function spreadMsOf(
  testnet: BenchTestnet,
  { author, turn }: { readonly author: number; readonly turn: number },
  { signal, say, object }: BenchContext,
): Promise<number> {
  const { validators } = testnet.status
  const transfers = transfersOf(testnet, author, turn * TRANSFERS)
  const { httpAddress } = must(validators[author], 'the author is a validator')
  const client = await StreamClient.connect(httpAddress, IGNORING, { signal })
  const before = validators.map(logBytesOf)
  const loggedAtMs = new Map<number, number>()
  const endMs = performance.now() + SPREAD_MS_MAX
  client.submit(0, transfers)
  while (loggedAtMs.size < VALIDATORS && performance.now() < endMs) {
    await sleep(POLL_MS, null, { signal })
    for (const [seat, validator] of validators.entries())
      if (!loggedAtMs.has(seat) && logBytesOf(validator) - (before[seat] ?? 0) >= BATCH_BYTES)
        loggedAtMs.set(seat, performance.now())
  }
  client.close()
  if (loggedAtMs.size < VALIDATORS) throw new Error(`a batch reached ${loggedAtMs.size} validators`)
  const spreadMs = Math.max(...loggedAtMs.values()) - Math.min(...loggedAtMs.values())
  say(`chunks: batch ${turn + 1} of validator ${author} is in all logs after ${spreadMs | 0} ms`)
  await sleep(SETTLE_MS, null, { signal })
  const metrics = (await testnet.scrapeAll(signal))[author]
  const made = metrics?.total('shardnet_batches_made_total')
  const sent = metrics?.total('shardnet_batches_coded_total', { outcome: 'sent' })
  if (made !== turn + 1 || sent !== turn)
    object(`validator ${author} coded ${sent} of ${made} batches, not ${turn} of ${turn + 1}`)
  return spreadMs
}

/** Exactly one batch. */
function transfersOf({ network }: BenchTestnet, account: number, firstNonce: number): Uint8Array {
  const seed = accountSeed(network.genesisSeed, 0, account)
  const signer = new AccountSigner(network.networkId, seed, accountSlot(0, 1, account))
  const payees = [{ address: addressOf(signer.slot, signer.key), amount: 1 }]
  const transferOf = (nonce: number, payload: Uint8Array) =>
    signer.transfer({ nonce, validUntil: 9_000, fee: 1, payload }, payees)
  const payload = new Uint8Array(BATCH_BYTES / TRANSFERS - transferOf(0, new Uint8Array(0)).length)
  return joinBytes(
    Array.from({ length: TRANSFERS }, (_, at) => transferOf(firstNonce + at, payload)),
  )
}

function logBytesOf({ dataDirectory }: { readonly dataDirectory: string }): number {
  const folder = join(dataDirectory, 'log')
  const sizeOf = (name: string) => statSync(join(folder, name), { throwIfNoEntry: false })?.size
  return readdirSync(folder).reduce((sum, name) => sum + (sizeOf(name) ?? 0), 0)
}

function medianOf(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0
}

/** The logs show what became of the transfers. */
const IGNORING = {
  onRefused: () => {},
  onAcknowledged: () => {},
  onBusy: () => {},
  onEvent: () => {},
  onEventDigest: () => {},
  onEventMissing: () => {},
  onClose: () => {},
}
