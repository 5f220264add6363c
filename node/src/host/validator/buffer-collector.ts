import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { heapGrowthFlag } from '../../config/node-flags.ts'

/**
 * Bytes of batches between two collections. Each batch is copied several times, so they leave
 * megabytes of garbage.
 */
const BATCH_BYTES_PER_COLLECTION = 524_288

type Collect = (options: { readonly type: 'minor' }) => void

/**
 * Triggers V8's young-generation garbage collection after every so many bytes of batches. V8 itself
 * counts the bytes of objects, of which a batch makes few; meanwhile dead buffers count as growth
 * of the heap, and V8 marks all of it three times a second at saturation
 * (verification/docs/performance.md#memory).
 */
export class BufferCollector {
  #collect: Collect | null = null
  #bytes = 0

  onBatch(bodyBytes: number): void {
    this.#bytes += bodyBytes
    if (this.#bytes < BATCH_BYTES_PER_COLLECTION) return
    this.#bytes = 0
    this.#collect ??= configureV8()
    this.#collect({ type: 'minor' })
  }
}

/**
 * Sets V8's flags and returns its `gc`. This is not done at the start of the process, because V8
 * refuses code that was cached under other flags.
 */
function configureV8(): Collect {
  setFlagsFromString(heapGrowthFlag)
  // Objects that outlive two of these collections are still short-lived, but V8 would take them for
  // long-lived, and allocate all later ones of their kind in the old generation.
  setFlagsFromString('--no-allocation-site-pretenuring')
  setFlagsFromString('--expose-gc')
  // Contexts that are made from now on have this function.
  return runInNewContext('gc') as Collect
}
