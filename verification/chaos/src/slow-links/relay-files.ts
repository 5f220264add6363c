import { join } from 'node:path'

/** Names the folder in which the scenario and its validators exchange addresses. */
export const RELAYS_VARIABLE = 'SHARDNET_CHAOS_RELAYS'

/** The addresses at which a validator dials each of the others, as a JSON list. */
export function relayFileOf(folder: string, validator: number): string {
  return join(folder, `relays-${validator}.json`)
}

/** The address at which a validator listens; it is written when the validator starts. */
export function targetFileOf(folder: string, validator: number): string {
  return join(folder, `target-${validator}`)
}
