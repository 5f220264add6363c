import { defaultTuning, fastTuning, type Settings } from '../peers/cometbft-settings.ts'
import { OUR_SYSTEM } from '../peers/round.ts'

/** The name of the version that `--against` gives. */
export const BASELINE = 'baseline'

interface Names {
  readonly system: string
  readonly testnet: string
}

/** One shard of shardnet. */
export interface ShardnetSetup {
  readonly validators: number
  readonly mode: 'processes' | 'dense'
  /** The last validator is killed after the first block, and stays down. */
  readonly hasDead?: true
}

/** A network that the bench starts and loads. */
export type NetworkTrial = Names &
  (
    | ({ readonly kind: 'shardnet' } & ShardnetSetup)
    | { readonly kind: 'cometbft'; readonly validators: number; readonly settings: Settings }
  )

/** What runs alone on the machine; `start` is `npm start`, which has its own testnet and load. */
export type Trial = NetworkTrial | (Names & { readonly kind: 'start' })

export function ours(validators: number, mode: ShardnetSetup['mode'] = 'processes'): Trial {
  const testnet = mode === 'dense' ? `${validators} dense` : `${validators} processes`
  return { kind: 'shardnet', system: OUR_SYSTEM, testnet, validators, mode }
}

export const oneDead: Trial = {
  kind: 'shardnet',
  system: OUR_SYSTEM,
  testnet: '4 processes, one dead',
  validators: 4,
  mode: 'processes',
  hasDead: true,
}

export const npmStart: Trial = { kind: 'start', system: OUR_SYSTEM, testnet: 'npm start' }

export function ofBaseline(trial: Trial): Trial {
  return { ...trial, system: BASELINE }
}

export function defaultCometbft(validators: number): Trial {
  const { name: system, settings } = defaultTuning
  return { kind: 'cometbft', system, testnet: `${validators} processes`, validators, settings }
}

/** With 16 nodes on few cores, the votes of one block take longer than a short `timeout_commit`. */
export function tunedCometbft(validators: 4 | 16): Trial {
  const pause = validators === 4 ? '10ms' : '200ms'
  const settings = { ...fastTuning.settings, 'consensus.timeout_commit': pause }
  const testnet = `${validators} processes`
  return { kind: 'cometbft', system: fastTuning.name, testnet, validators, settings }
}
