import { closeSync, fstatSync, openSync, readSync } from 'node:fs'

/** What a log file gained since this was made. */
export class LogSince {
  readonly #file: string
  readonly #from: number

  constructor(file: string) {
    this.#file = file
    this.#from = withFile(file, (descriptor) => fstatSync(descriptor).size)
  }

  text(): string {
    return withFile(this.#file, (descriptor) => {
      const bytes = Buffer.alloc(Math.max(0, fstatSync(descriptor).size - this.#from))
      readSync(descriptor, bytes, 0, bytes.length, this.#from)
      return bytes.toString('utf8')
    })
  }
}

function withFile<T>(file: string, read: (descriptor: number) => T): T {
  const descriptor = openSync(file, 'r')
  try {
    return read(descriptor)
  } finally {
    closeSync(descriptor)
  }
}
