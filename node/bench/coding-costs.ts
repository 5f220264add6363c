import { randomBytes } from 'node:crypto'
import { createRequire } from 'node:module'
import { join, resolve } from 'node:path'
import { equalBytes, must, mustHold } from '@shardnet/protocol/primitives'
import { erasureCoder } from '../src/host/crypto/erasure-coder.ts'

const DATA = 43
const PARITY = 21
const CHUNK_BYTES = Math.ceil(524_288 / DATA)
const WARM_UP_ROUNDS = 5
const ROUNDS = 25
/** The fastest that npm had; it is no dependency. */
const OTHER_PACKAGE = '@digitaldefiance/reed-solomon-erasure.wasm'

/** Processor time for 512 KiB in 43 + 21 chunks, with copies; decoding misses 21 data chunks. */
export interface CodingCost {
  readonly encodeMs: number
  readonly decodeMs: number
}

/** Both return whether they worked. */
interface Contender {
  encode(): boolean
  decode(): boolean
}

interface OtherCoder {
  encode(chunks: Uint8Array, data: number, parity: number): number
  reconstruct(chunks: Uint8Array, data: number, parity: number, areHere: boolean[]): number
}

/**
 * The kernel and, if `otherFolder` has it installed, the other package, by turns. The best round of
 * each counts: other processes on the same core make rounds differ by a factor of two.
 * @throws Error when the folder does not have the package.
 */
export function measureCodingCosts(otherFolder?: string): readonly CodingCost[] {
  const body = new Uint8Array(randomBytes(DATA * CHUNK_BYTES))
  const contenders = [kernelOf(body), ...(otherFolder ? [otherOf(body, otherFolder)] : [])]
  const rounds = Array.from({ length: WARM_UP_ROUNDS + ROUNDS }, () =>
    contenders.map((one) => ({
      encodeMs: cpuMsOf(() => one.encode()),
      decodeMs: cpuMsOf(() => one.decode()),
    })),
  ).slice(WARM_UP_ROUNDS)
  return contenders.map((_, at) => {
    const leastOf = (key: keyof CodingCost) => Math.min(...rounds.map((one) => one[at]?.[key] ?? 0))
    return { encodeMs: leastOf('encodeMs'), decodeMs: leastOf('decodeMs') }
  })
}

function kernelOf(body: Uint8Array): Contender {
  const data = Array.from({ length: DATA }, (_, at) =>
    body.subarray(at * CHUNK_BYTES, (at + 1) * CHUNK_BYTES),
  )
  const lost = Array.from({ length: PARITY }, (_, at) => at)
  const parityIndices = lost.map((at) => DATA + at)
  const encode = () => erasureCoder.interpolate(new Map(data.entries()), parityIndices)
  const left = new Map([...[...data, ...encode()].entries()].slice(PARITY))
  const decode = () => must(erasureCoder.interpolate(left, lost)[0], 'a chunk was wanted')
  return {
    encode: () => encode().length === PARITY,
    decode: () => equalBytes(decode(), body.subarray(0, CHUNK_BYTES)),
  }
}

function otherOf(body: Uint8Array, folder: string): Contender {
  const { ReedSolomonErasure } = createRequire(join(resolve(folder), 'index.js'))(OTHER_PACKAGE)
  const coder: OtherCoder = ReedSolomonErasure.fromCurrentDirectorySync()
  const chunks = new Uint8Array((DATA + PARITY) * CHUNK_BYTES)
  chunks.set(body)
  const areHere = Array.from({ length: DATA + PARITY }, (_, at) => at >= PARITY)
  return {
    encode: () => coder.encode(chunks, DATA, PARITY) === 0,
    decode: () => {
      coder.reconstruct(chunks.fill(0, 0, PARITY * CHUNK_BYTES), DATA, PARITY, areHere)
      return equalBytes(chunks.subarray(0, CHUNK_BYTES), body.subarray(0, CHUNK_BYTES))
    },
  }
}

/** Of one run, from several: the processor's clock may be coarser than one takes. */
function cpuMsOf(run: () => boolean): number {
  const before = process.cpuUsage()
  for (let runs = 1; ; runs++) {
    mustHold(run(), 'the chunks come back')
    const { user, system } = process.cpuUsage(before)
    if (user + system >= 40_000) return (user + system) / 1_000 / runs
  }
}
