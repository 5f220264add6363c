/** The surroundings of an agent: its folders, addresses and key, and its scripts' variables. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { AGENT_VARIABLE, type AgentConfig, POD_IP_VARIABLE } from '../api/agent-config.ts'
import { Masks } from '../logs/masks.ts'
import { SHARD_SECRET_KEYS } from '../objects/shard-secret.ts'
import type { Script } from '../program/script-runner.ts'
import type { TunnelKey } from './tunnel.ts'

/** An agent's configuration, with the folders that a pod has at `AGENT_PATHS`. */
export interface Place {
  readonly config: AgentConfig
  readonly data: string
  readonly genesis: string
  readonly keys: string
  readonly peers: string
}

/** The place of a validator's agent. */
export interface ValidatorPlace extends Place {
  readonly validator: number
  /** The address of the agent's own ports. On loopback the program may use the same numbers. */
  readonly host: string
  /** The address at which the program listens, and finds its peers. */
  readonly loopback: string
}

/** The account that the genesis of an EVM chain funds. */
export interface Funder {
  readonly secret: string
  readonly address: string
}

/** The paths on a pod's volume. `$NET` is the same in all pods, since a setup may write it down. */
export function resolveDataPaths({ data }: Pick<Place, 'data'>) {
  const files = join(data, 'files')
  const own = join(data, 'agent')
  return {
    /** What the setup has made. */
    files,
    net: join(files, 'net'),
    funder: join(files, 'funder.json'),
    /** The script and variables of the setup, which the validators' agents have to mask. */
    setup: join(files, 'setup.json'),
    own,
    history: join(own, 'history.json'),
    holds: join(own, 'holds.json'),
    linkRules: join(own, 'link-rules.json'),
    log: join(own, 'validator.log'),
  }
}

/** Reads a text file; undefined if there is none. */
export function readTextIfThere(file: string): string | undefined {
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined
}

export function loadKey({ keys, config: { generation } }: Place): TunnelKey {
  return { key: readFileSync(join(keys, SHARD_SECRET_KEYS.secret), 'utf8').trim(), generation }
}

export function loadFunder(place: Place): Funder | undefined {
  const text = readTextIfThere(resolveDataPaths(place).funder)
  return text === undefined ? undefined : (JSON.parse(text) as Funder)
}

/** Creates the masks for an agent's own scripts and variables, and for those of the setup. */
export function loadMasks(place: Place): Masks {
  const { script: start, check, env } = place.config.program
  const setup: unknown = JSON.parse(readTextIfThere(resolveDataPaths(place).setup) ?? '{}')
  return new Masks([{ start, check, env }, setup].map((program) => ({ spec: { program } })))
}

/** Builds a script that runs in the image's working directory, with the image's variables. */
export function buildScript(place: Place, text: string, log: string, own: object = {}): Script {
  const { validators, program } = place.config
  const { net } = resolveDataPaths(place)
  const { [AGENT_VARIABLE]: _config, [POD_IP_VARIABLE]: _address, ...image } = process.env
  const given = { HOME: net, NET: net, VALIDATORS: String(validators) }
  const env = { ...image, ...given, FUNDER: loadFunder(place)?.address, ...program.env, ...own }
  return { text, folder: '.', env, log }
}
