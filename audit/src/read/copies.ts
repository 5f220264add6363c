import { type DataOffer, type DataRequest, requestValidatorFiles } from '@shardnet/node/data-copy'
import { seatName } from '@shardnet/protocol/wire'
import type { CopiedShard } from '../findings/piece-report.ts'
import { type CopyStore, NoSpaceError } from './copy-store.ts'
import type { ValidatorFolder } from './folder.ts'

/** A validator to copy files from: its id, and its HTTP port as `host:port`. */
export interface Source extends Pick<DataRequest, 'mayLackTls'> {
  readonly shard: number
  readonly validator: number
  readonly address: string
  /** The validator's data token, which is sent to no other validator. */
  readonly token: string
}

/** The timeouts for copying from validators, in milliseconds. */
export interface CopyTimeouts {
  /** Maximum wait for the HTTP headers of one validator's response. */
  readonly answerMs: number
  /** Maximum wait until f + 1 validators of each shard have answered. */
  readonly reachMs: number
  /**
   * Time allowed for copying validators' files, in addition to the time for their size at the
   * minimum download rate.
   */
  readonly copyMs: number
}

/** Minimum total download rate when validators' files are copied. Slower copies are abandoned. */
const BYTES_PER_MS_MIN = 1_000
/**
 * Maximum size of the copy of one validator's files, as a multiple of the usual size in its shard.
 * Honest copies differ by a snapshot or an epoch.
 */
const LARGER_FACTOR_MAX = 2
const LARGER_BYTES_MAX = 4 * 2 ** 20
/** Maximum number of requests for files that are sent at once. Each lists the known chunks. */
const REQUESTS_AT_ONCE = 32

type Asked = Pick<DataRequest, 'method' | 'known'>

interface Offered extends Source {
  readonly offer: DataOffer
}

/** A validator with the shard in which it has its seat. */
export interface SeatedSource extends Source {
  readonly sitsIn: number
}

/**
 * Asks each validator for its current shard. The answer decides only whose heights and sizes are
 * compared.
 */
export function askValidatorShards(
  sources: readonly Source[],
  answerMs: number,
): Promise<SeatedSource[]> {
  const askOne = async (source: Source) => {
    // The reason for a failure is recorded later, when the validator is asked for its height.
    const asked = { ...source, method: 'HEAD', answerMs } as const
    const offer = await requestValidatorFiles(asked).catch(() => null)
    offer?.close()
    return { ...source, sitsIn: offer?.shard ?? source.shard }
  }
  return Promise.all(sources.map(askOne))
}

/** Copies the files of one shard's validators, of which up to f are dead, slow or lying. */
export class ShardCopies {
  readonly shard: number
  readonly folders: ValidatorFolder[] = []
  /** The reason why a validator's files were not copied, by its id, such as `0/2`. */
  readonly #missing = new Map<string, string>()
  /** The smallest number of validators that includes an honest one: f + 1. */
  readonly #needed: number
  readonly #sources: readonly Source[]
  readonly #patience: CopyTimeouts
  /** The answers about the heights, highest first. */
  #answers: readonly Offered[] = []
  /** The validators' offers of their files that were accepted for download. */
  #taken: readonly Offered[] = []

  constructor(
    shard: { readonly shard: number; readonly size: number },
    sources: readonly SeatedSource[],
    patience: CopyTimeouts,
  ) {
    this.shard = shard.shard
    this.#needed = Math.floor((shard.size - 1) / 3) + 1
    this.#sources = sources.filter((one) => one.sitsIn === this.shard)
    this.#patience = patience
    const given = new Set(sources.flatMap((one) => (one.shard === this.shard ? one.validator : [])))
    for (let validator = 0; validator < shard.size; validator++) {
      if (!given.has(validator))
        this.#missing.set(seatName({ shard: this.shard, validator }), 'not reachable from here')
    }
  }

  get summary(): CopiedShard {
    const height = this.#answers[this.#needed - 1]?.offer.height ?? null
    const counts = { needed: this.#needed, copies: this.folders.length }
    return { shard: this.shard, height, ...counts, missing: [...this.#missing] }
  }

  /** The total size of the validators' files that were accepted for download. */
  get bytes(): number {
    return this.#taken.reduce((sum, { offer }) => sum + offer.bytes, 0)
  }

  async askHeights(): Promise<void> {
    const answers = await this.#ask(this.#sources, () => ({ method: 'HEAD' }))
    for (const { offer } of answers) offer.close()
    this.#answers = answers.toSorted((a, b) => b.offer.height - a.offer.height)
  }

  /**
   * Downloads the transactions from one validator, so that the others send only their hashes. If
   * that fails, they send what is lacking.
   */
  async fetchShared(store: CopyStore): Promise<void> {
    const bytesMax = this.#findUsualSize(this.#answers).bytesMax
    const able = this.#answers.filter(({ offer }) => offer.canOmit && offer.bytes <= bytesMax)
    // Those above it may lie about their heights, and those below are behind.
    const chosen = able[this.#needed - 1] ?? able.at(-1)
    const [one] = await this.#ask(chosen === undefined ? [] : [chosen], () => ({ method: 'GET' }))
    if (one === undefined) return
    const { offer } = one
    const limitMs = this.#patience.copyMs + offer.bytes / BYTES_PER_MS_MIN
    using _ = setTimeout(() => offer.close(), limitMs)
    if (offer.bytes <= bytesMax) await store.saveShared(offer).catch(() => undefined)
    offer.close()
  }

  /**
   * Requests each validator's files, which fixes the moment of its copy, and refuses answers that
   * announce far more bytes than an honest validator's.
   */
  async askFiles(store: CopyStore): Promise<void> {
    const known = store.listKnown()
    const choose = ({ offer }: Offered): Asked =>
      offer.canOmit ? { method: 'POST', known } : { method: 'GET' }
    const all: Offered[] = []
    for (let at = 0; at < this.#answers.length; at += REQUESTS_AT_ONCE)
      all.push(...(await this.#ask(this.#answers.slice(at, at + REQUESTS_AT_ONCE), choose)))
    all.sort((a, b) => a.offer.bytes - b.offer.bytes)
    const { usual, bytesMax } = this.#findUsualSize(all)
    this.#taken = all.filter(({ offer }, at) => at < this.#needed || offer.bytes <= bytesMax)
    for (const one of all.slice(this.#taken.length))
      this.#leaveOut(one, `offered ${one.offer.bytes} bytes where others have ${usual}`)
  }

  /**
   * Downloads the accepted validators' files. Once all copies but f are complete, the others
   * get the time spent so far once more, plus `copyMs`.
   * @param allBytes the size of all copies that share the link.
   */
  async save(store: CopyStore, allBytes: number): Promise<void> {
    const { copyMs } = this.#patience
    const startedMs = performance.now()
    const enough = Math.max(this.#needed, this.#taken.length - this.#needed + 1)
    let isLate = false
    const giveUp = () => {
      isLate = true
      for (const { offer } of this.#taken) offer.close()
    }
    const timers = [setTimeout(giveUp, copyMs + allBytes / BYTES_PER_MS_MIN)]
    const saveOne = async (one: Offered) => {
      const { shard, validator } = one
      try {
        const dataDirectory = await store.save(one.offer, `validator-${shard}-${validator}`)
        one.offer.close()
        if (this.folders.push({ shard, validator, dataDirectory }) === enough)
          timers.push(setTimeout(giveUp, copyMs + performance.now() - startedMs))
      } catch (error) {
        this.#leaveOut(one, isLate ? 'too slow' : explainBrokenCopy(error))
      }
    }
    await Promise.all(this.#taken.map(saveOne))
    for (const timer of timers) clearTimeout(timer)
  }

  /** Finds a size that an honest validator's files have at least, and the most that is accepted. */
  #findUsualSize(all: readonly Offered[]) {
    const sizes = all.map(({ offer }) => offer.bytes).toSorted((a, b) => b - a)
    const usual = sizes[this.#needed - 1] ?? 0
    return { usual, bytesMax: LARGER_FACTOR_MAX * usual + LARGER_BYTES_MAX }
  }

  #leaveOut(one: Offered, why: string): void {
    one.offer.close()
    this.#missing.set(seatName(one), why)
  }

  async #ask<One extends Source>(sources: readonly One[], choose: (source: One) => Asked) {
    const { answerMs } = this.#patience
    const askOne = async (source: One): Promise<Offered[]> => {
      try {
        const offer = await requestValidatorFiles({ ...source, ...choose(source), answerMs })
        if (offer.shard !== this.shard) {
          this.#leaveOut({ ...source, offer }, `moved to shard ${offer.shard}`)
          return []
        }
        this.#missing.delete(seatName(source))
        return [{ ...source, offer }]
      } catch (error) {
        this.#missing.set(seatName(source), (error as Error).message)
        return []
      }
    }
    return (await Promise.all(sources.map(askOne))).flat()
  }
}

function explainBrokenCopy(error: unknown): string {
  if (error instanceof NoSpaceError) return 'no space for the copy'
  const { code, message } = error as NodeJS.ErrnoException
  return `the copy broke off: ${code ?? message}`
}
