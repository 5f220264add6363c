/**
 * An account placement chooses shards for the addresses of recorded or synthetic transfers. It is a
 * JavaScript function of transfers to learn from and of the number of shards, as is the built-in
 * `clpa` (`examples/clpa.js`). `planned-load.ts` runs it before the load, in a VM context of
 * `profiles/module.ts`. An address for which it has no answer is placed by its hash. It does not
 * run again during a load, not even after a resharding.
 */
import { Random } from '@shardnet/protocol/primitives'
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { inspect, types } from 'node:util'
import { runInNewContext } from 'node:vm'
import { WorkloadError } from '../common/workload-error.ts'
import type { PlacementFacts } from '../result/replay-shape.ts'
import { isPlacementFile } from './api/fields.ts'
import type { Placement, PlacementContext } from './api/own-profile.ts'
import type { PlacedAccounts } from './api/profile.ts'
import { atOnce, evaluate, guarded } from './profiles/module.ts'
import { homeOf } from './replay/read-replay.ts'
import type { OpenFile } from './replay/unpacked.ts'

/** The code of a placement, with the name under which errors and results show it. */
export interface PlacementCode {
  readonly file: string
  readonly text: string
}

/** What a placement is given, and the addresses of the load that it is asked about. */
export interface PlacementTask extends Pick<PlacementContext, 'transfers' | 'shards' | 'options'> {
  readonly seed: number
  readonly trainedOn: PlacementFacts['trainedOn']
  readonly addresses: readonly string[]
}

/** Reads the code of `hash`, of `clpa`, or of a user's file. */
export function readPlacement(file: string, open: OpenFile): PlacementCode {
  if (isPlacementFile(file)) return { file, text: Buffer.concat([...open(file)]).toString() }
  if (file === 'hash') return { file, text: 'export default () => new Map()' }
  return { file, text: readFileSync(new URL('../../../examples/clpa.js', import.meta.url), 'utf8') }
}

/**
 * Runs a placement, and returns the shard that it gives each address of the load.
 * @throws {WorkloadError} if it throws, is not deterministic, or answers with anything but shards.
 */
export function placeAccounts(code: PlacementCode, task: PlacementTask): PlacedAccounts {
  const { transfers, shards, options, seed, trainedOn, addresses } = task
  const { length } = transfers
  const path = `${code.file} with ${shards} ${shards === 1 ? 'shard' : 'shards'}`
  const refuse = (expected: string, got: unknown) =>
    new WorkloadError([
      { path, expected, got: inspect(got, BRIEFLY).replace(/^(.{100}).+/s, '$1…') },
    ])
  const run = <T>(work: () => T) => guarded(code, `with ${shards} shards`, work, 'placement')
  const limitMs = Math.ceil(SECONDS_MIN + length / TRANSFERS_PER_SECOND) * 1_000
  const inTime = <T>(work: () => T): T => {
    try {
      return runInNewContext('work()', { work }, { timeout: limitMs }) as T
    } catch (error) {
      if (error instanceof WorkloadError) throw error
      const expected = `an answer within ${limitMs / 1_000}s`
      throw new WorkloadError([{ path, expected, got: 'a placement that takes longer' }])
    }
  }
  const answer: unknown = inTime(() =>
    run(() => {
      const placement: Placement = evaluate(code, { console: CONSOLE })
      const hashOf = (address: string) => homeOf(address, seed) % shards
      const random = new Random(seed, 'placement')
      return atOnce(placement({ transfers, shards, hashOf, random, options: { ...options } }))
    }),
  )
  const checked = (address: unknown, shard: unknown): number => {
    if (typeof address !== 'string' || !/^0x[\da-f]+$/.test(address))
      throw refuse('addresses as keys, in lower case after 0x', address)
    if (shard === undefined) return -1
    if (typeof shard === 'number' && Number.isInteger(shard) && shard >= 0 && shard < shards)
      return shard
    throw refuse(`a shard from 0 to ${shards - 1} for ${address}`, shard)
  }
  if (types.isMap(answer)) for (const [address, shard] of answer) checked(address, shard)
  else if (typeof answer !== 'function')
    throw refuse('a Map from address to shard, or a function of an address', answer)
  const chosen = inTime(() =>
    Int16Array.from(addresses, (address) =>
      checked(address, types.isMap(answer) ? answer.get(address) : run(() => answer(address))),
    ),
  )
  const placedShare = chosen.filter((shard) => shard >= 0).length / chosen.length
  const sha256 = hash('sha256', code.text)
  const facts = { name: code.file, sha256, trainedOn, transfers: length, placedShare }
  return { shards, chosen, facts }
}

/** A placement has this long, and a second more for each thousand transfers. */
const SECONDS_MIN = 20
const TRANSFERS_PER_SECOND = 1_000
const BRIEFLY = { breakLength: Infinity, depth: 0, maxArrayLength: 3, maxStringLength: 80 }
/** Standard output may carry a result as JSON. */
const CONSOLE = new console.Console(process.stderr)
