import type { WrittenNotice } from '@shardnet/client/rpc'
import { BodyCache } from '../../runtime/chain/body-cache.ts'
import type { CommitNotice } from '../../runtime/chain/final-block.ts'

const BYTES_MAX = 8 * 1_048_576

/**
 * Commits as subscribers of the JSON WebSocket get them: each is written once, however many there
 * are.
 */
export class NoticeTexts {
  readonly #texts = new BodyCache<Uint8Array>(BYTES_MAX)

  /** JSON in UTF-8. */
  of(notice: CommitNotice): Uint8Array {
    const { height, blockHash, digest } = notice
    const known = this.#texts.get(digest)
    if (known !== undefined) return known
    const event = Buffer.from(notice.event).toString('hex')
    const written: WrittenNotice<'commits'> = { height, blockHash, digest, event }
    const text = Buffer.from(JSON.stringify(written))
    this.#texts.put(digest, text, text.length)
    return text
  }
}
