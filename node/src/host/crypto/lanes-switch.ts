import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads'

/** How our vector arithmetic was found wrong. */
const DEFECTS = ['noPoint', 'acceptedInvalid', 'refusedValid'] as const
export type LanesDefect = (typeof DEFECTS)[number]

/** Whether the vector arithmetic may still be used. Nothing switches it on again. */
export class LanesSwitch {
  /** 0, or the number of the first defect. */
  readonly #state: Int32Array

  constructor(memory = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)) {
    this.#state = new Int32Array(memory)
  }

  /** Why the lanes are off; null while they are on. */
  get defect(): LanesDefect | null {
    return DEFECTS[Atomics.load(this.#state, 0) - 1] ?? null
  }

  switchOff(defect: LanesDefect): void {
    Atomics.compareExchange(this.#state, 0, 0, DEFECTS.indexOf(defect) + 1)
  }
}

const KEY = 'shardnet signature lanes'

function memoryOfProcess(): SharedArrayBuffer {
  const inherited = getEnvironmentData(KEY)
  if (inherited instanceof SharedArrayBuffer) return inherited
  const memory = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)
  setEnvironmentData(KEY, memory)
  return memory
}

/** The one switch of this thread and of all workers that it starts. */
export const processLanes = new LanesSwitch(memoryOfProcess())
