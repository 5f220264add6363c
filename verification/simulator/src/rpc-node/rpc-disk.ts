import { must, type Random } from '@shardnet/protocol/primitives'
import { type Database, type Disk, StoreError } from '@shardnet/rpc-node/ports'
import type { Task } from './timeline.ts'

type Write = (readonly [key: Buffer, value: Buffer | null])[]

interface Files {
  /** Every write since it was created, in order. */
  readonly writes: Write[]
  /** The task that has it open. */
  owner: Task | null
  /** Whether its files fail the check of the next opening. */
  isDamaged?: true
}

const WRITE_MEAN_MS = 3
/** A power cut loses up to so many of a database's last writes. */
const UNSYNCED_MAX = 8

/** The data folder of a simulated RPC node. It fails in the ways that LevelDB lets through. */
export class RpcDisk {
  isFull = false
  readonly #random: Random
  readonly #databases = new Map<string, Files>()
  /** The number of times that a database was damaged. */
  damages = 0

  constructor(random: Random) {
    this.#random = random
  }

  /** The disk as one process or thread uses it. */
  portOf(task: Task): Disk {
    const databases = this.#databases
    return {
      list: (folder) => this.#pathsIn(folder).map((path) => path.slice(folder.length + 1)),
      remove: (path) => void databases.delete(path),
      rename(path, to) {
        databases.set(to, must(databases.get(path), 'what is renamed exists'))
        databases.delete(path)
      },
      open: async (path) => {
        await this.#writing(task)
        const files = databases.get(path) ?? { writes: [], owner: null }
        if (files.owner?.hasEnded === false) throw new StoreError('inUse', `${path} is locked`)
        if (files.isDamaged) throw new StoreError('damaged', `${path} has a wrong checksum`)
        files.owner = task
        databases.set(path, files)
        return this.#databaseOf(files, task)
      },
    }
  }

  /** The number of histories that were set aside. */
  get setAside(): number {
    return this.#pathsIn('evm').filter((path) => path.includes('aside')).length
  }

  cutPower(): void {
    for (const { writes } of this.#databases.values())
      writes.length = Math.max(0, writes.length - this.#random.below(UNSYNCED_MAX))
  }

  /** Deletes one database. */
  loseFolder(): void {
    const paths = this.#pathsInUse()
    if (paths.length > 0) this.#databases.delete(this.#random.pick(paths))
  }

  /** Damages one database. An open one can only have a value changed. */
  damage(): void {
    const random = this.#random
    const paths = this.#pathsInUse()
    const files = paths.length > 0 ? this.#databases.get(random.pick(paths)) : undefined
    if (files === undefined || files.writes.length === 0) return
    this.damages++
    const at = random.below(files.writes.length)
    const [, value] = random.pick(files.writes[at] ?? [])
    const isOpen = files.owner?.hasEnded === false
    const part = isOpen ? 'value' : random.pick(['value', 'table', 'write'])
    if (part === 'table') files.isDamaged = true
    else if (part === 'write') files.writes.splice(at, 1)
    else if (value !== null) {
      const offset = random.below(value.length)
      value.writeUInt8(value.readUInt8(offset) ^ (1 << random.below(8)), offset)
    }
  }

  #pathsIn(folder: string): string[] {
    return [...this.#databases.keys()].filter((path) => path.startsWith(`${folder}/`))
  }

  #pathsInUse(): string[] {
    return [...this.#databases.keys()].filter((path) => !path.includes('aside'))
  }

  /** @param apply runs at once, because LevelDB shows a write before it reports it. */
  async #writing(task: Task, apply = () => {}): Promise<void> {
    const { isFull } = this
    if (!isFull) apply()
    await task.pause(this.#random.exponential(WRITE_MEAN_MS))
    if (isFull) throw new StoreError('unavailable', 'No space left on device')
  }

  #databaseOf(files: Files, task: Task): Database {
    const entries = new Map<string, Buffer>()
    let bytes = 0
    const apply = (write: Write) => {
      for (const [key, value] of write) {
        bytes += key.length + (value?.length ?? 0)
        if (value === null) entries.delete(textOf(key))
        else entries.set(textOf(key), value)
      }
    }
    files.writes.forEach(apply)
    return {
      bytes,
      get: (key) => entries.get(textOf(key)),
      async entries({ gte, lt, limit, reverse = false }) {
        const from = textOf(gte)
        const to = textOf(lt)
        const keys = [...entries.keys().filter((key) => key >= from && key < to)].sort()
        return (reverse ? keys.toReversed() : keys)
          .slice(0, limit)
          .map((key) => [Buffer.from(key, 'latin1'), must(entries.get(key), 'the key is there')])
      },
      write: (changes) =>
        this.#writing(task, () => {
          const write = changes.map(([key, value]) => [Buffer.from(key), value] as const)
          files.writes.push(write)
          apply(write)
        }),
      compact: async () => {},
      close: async () => void (files.owner = null),
    }
  }
}

function textOf(key: Buffer): string {
  return key.toString('latin1')
}
