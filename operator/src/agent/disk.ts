/**
 * A validator's volume: the setup's files, which are unpacked once, and the history of its script.
 * A validator that began again with the setup's files would have forgotten its votes, and could
 * sign against them. So an empty disk gets them only while the operator allows that, which it does
 * until the validator has been ready (`member/shard-activations.ts`).
 */
import { writeFileDurably } from '@shardnet/node/config'
import { mayBeActivated } from '@shardnet/node/pod'
import { hash } from 'node:crypto'
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { SHARD_SECRET_KEYS } from '../objects/shard-secret.ts'
import type { ScriptRun, ValidatorScript } from '../program/validator-script.ts'
import { AgentError } from './agent-error.ts'
import { unsealFolder } from './archive.ts'
import { loadKey, readTextIfThere, resolveDataPaths, type ValidatorPlace } from './place.ts'

const RUNS_MAX = 200

/** What an agent remembers for the next one on its disk. */
export interface History {
  readonly networkId: string
  readonly runs: ScriptRun[]
  upgraded: ValidatorScript['upgraded']
  /** The `spec.program.env` under which the upgrades were made. */
  env: ValidatorScript['upgraded']['env']
  hasBeenReady: boolean
  /** Whether the chain was seen to make blocks without transactions. */
  makesEmptyBlocks: boolean
}

/**
 * Reads a validator's history, or else unpacks the setup's files and begins one.
 * @throws {AgentError} if the disk is empty although the validator has run.
 */
export async function openDisk(place: ValidatorPlace): Promise<History> {
  const { history: file, files } = resolveDataPaths(place)
  const { env = {} } = place.config.program
  const text = readTextIfThere(file)
  if (text !== undefined) return withPresentEnv(JSON.parse(text) as History, env)
  const activations = readTextIfThere(join(place.keys, SHARD_SECRET_KEYS.activations)) ?? null
  if (!mayBeActivated(activations, place.validator)) {
    throw new AgentError(
      'Its disk is empty, and it has run before. It stays down, since it could sign against its earlier votes. Restore its volume, or create the Testnet again.',
    )
  }
  const parts = readdirSync(place.genesis).filter((name) => name.startsWith('genesis-'))
  const sealed = Buffer.concat(
    parts.map((_, part) => readFileSync(join(place.genesis, `genesis-${part}`))),
  )
  rmSync(files, { recursive: true, force: true })
  await unsealFolder(sealed, files, loadKey(place))
  const history: History = {
    networkId: hash('sha256', sealed),
    runs: [],
    upgraded: { env: {}, count: 0 },
    env,
    hasBeenReady: false,
    makesEmptyBlocks: false,
  }
  await writeFileDurably(file, Buffer.from(JSON.stringify(history)))
  return history
}

/** Writes a validator's history. A full disk stops no validator. */
export function saveHistory(place: ValidatorPlace, history: History): void {
  const { history: file } = resolveDataPaths(place)
  history.runs.splice(0, history.runs.length - RUNS_MAX)
  try {
    writeFileSync(`${file}.new`, JSON.stringify(history), { flush: true })
    renameSync(`${file}.new`, file)
  } catch {
    // The next change is written with this one.
  }
}

/** Lets a variable that the user has edited since an upgrade count in place of the upgrade's. */
function withPresentEnv(history: History, env: History['env']): History {
  const { count, env: upgraded } = history.upgraded
  const kept = Object.entries(upgraded).filter(([name]) => history.env[name] === env[name])
  return { ...history, env, upgraded: { count, env: Object.fromEntries(kept) } }
}
