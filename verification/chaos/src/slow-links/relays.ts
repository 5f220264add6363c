import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseHostPort } from '@shardnet/node/peers'
import { TcpRelay, Wire, type WireShape } from '@shardnet/node/tcp-relay'
import { RELAYS_VARIABLE, relayFileOf, targetFileOf } from './relay-files.ts'

/** A relay for each validator that dials another. All that a validator sends shares its uplink. */
export class Relays {
  readonly #uplinks: readonly Wire[]
  readonly #relays: TcpRelay[] = []
  readonly #folder = mkdtempSync(join(tmpdir(), 'shardnet-relays-'))

  constructor(validators: number, shape: WireShape) {
    this.#uplinks = Array.from({ length: validators }, () => new Wire(shape))
  }

  /** What each uplink has carried so far. */
  get bytes(): readonly number[] {
    return this.#uplinks.map(({ bytes }) => bytes)
  }

  get connections(): number {
    return this.#relays.reduce((sum, { connections }) => sum + connections, 0)
  }

  /** Validators that this process starts afterwards with `validator.ts` use the relays. */
  async start(): Promise<void> {
    for (const [from, forth] of this.#uplinks.entries()) {
      const relays = await Promise.all(
        this.#uplinks.map(async (back, to) =>
          from === to ? null : TcpRelay.start({ target: () => this.#targetOf(to), forth, back }),
        ),
      )
      this.#relays.push(...relays.filter((relay) => relay !== null))
      const addresses = relays.map((relay) => relay?.address ?? null)
      writeFileSync(relayFileOf(this.#folder, from), JSON.stringify(addresses))
    }
    process.env[RELAYS_VARIABLE] = this.#folder
  }

  [Symbol.dispose](): void {
    for (const relay of this.#relays) relay.stop()
    rmSync(this.#folder, { recursive: true, force: true })
  }

  #targetOf(validator: number) {
    const file = targetFileOf(this.#folder, validator)
    return existsSync(file) ? parseHostPort(readFileSync(file, 'utf8')) : null
  }
}
