import { PROFILE_MS_MAX } from '@shardnet/node/client'
import { isSameSeat } from '@shardnet/protocol/routing'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { PlaceFlags } from '../arguments/cluster-flags.ts'
import { checkOutputPaths } from '../arguments/output.ts'
import { checkNewFile } from '../arguments/typed-file.ts'
import { parseDuration } from '../arguments/typed-number.ts'
import { parseValidator, VALIDATOR_EXPECTED } from '../arguments/typed-validator.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { formatFlagProblem, throwIfProblems } from '../process/input-error.ts'
import { resolveLocalPaths, resolveUserPath } from '../process/place.ts'
import type { Profiler } from './backend.ts'
import { openPersistentBackend } from './open-backend.ts'

/** The flags of `shardnet profile`. */
export interface ProfileFlags extends PlaceFlags {
  readonly name?: string
  readonly for?: string
  readonly out?: string
}

const DEFAULT_MS = 10_000
const PROFILES_MAX = 16

/** Runs `shardnet profile`: records the profiles at the same time, and prints their files. */
export async function runProfile(typed: readonly string[], flags: ProfileFlags): Promise<ExitCode> {
  const problems = [...checkOutputPaths(flags)]
  const forMs = Math.ceil(parseDuration('--for', flags.for, problems) ?? DEFAULT_MS)
  if (forMs > PROFILE_MS_MAX)
    problems.push(formatFlagProblem('--for', 'at most 5m', `${flags.for}`))
  throwIfProblems(problems)
  const { testnet, profilers } = await chooseProfilers(typed, flags)
  const time = new Date().toISOString().replaceAll(/[-:Z]/g, '')
  const folder = resolveUserPath(flags.out ?? `profile-${testnet}-${time}`, '--out')
  const fileOf = (name: string) => join(folder, `${name}.cpuprofile`)
  throwIfProblems(profilers.flatMap(({ name }) => checkNewFile(fileOf(name), '--out')))
  process.stderr.write(`Recording for ${forMs / 1_000} s.\n`)
  const written = profilers.map(async ({ name, record }) => {
    try {
      const profile = await record(forMs)
      mkdirSync(folder, { recursive: true })
      writeFileSync(fileOf(name), profile, { flag: 'wx' })
      process.stdout.write(`${fileOf(name)}\n`)
      return true
    } catch (error) {
      if (!(error instanceof Error)) throw error
      process.stderr.write(`shardnet: no profile of ${name}: ${error.message}\n`)
      return false
    }
  })
  return (await Promise.all(written)).every(Boolean) ? exitCode.passed : exitCode.platformFailed
}

async function chooseProfilers(typed: readonly string[], flags: ProfileFlags) {
  const refuse = (expected: string, got: string) =>
    throwIfProblems([formatFlagProblem('VALIDATOR', expected, got)])
  const wanted = []
  for (const text of typed) {
    const meant = await parseValidator(resolveLocalPaths(), text)
    if (meant === null) refuse(VALIDATOR_EXPECTED, JSON.stringify(text))
    else wanted.push({ ...meant, text })
  }
  const backend = await openPersistentBackend(flags)
  const testnet = await backend.resolveName(flags.name, ...wanted.map((each) => each.testnet))
  const { generation: serving } = await backend.network(testnet)
  const all = await backend.profilers(testnet)
  const chosen: Profiler[] = typed.length > 0 ? [] : all.filter((of) => of.generation === serving)
  for (const { generation = serving, ...meant } of wanted) {
    const found = all.find((each) => each.generation === generation && isSameSeat(each, meant))
    if (found === undefined) refuse(`a validator of ${testnet} here`, JSON.stringify(meant.text))
    else chosen.push(found)
  }
  const profilers = [...new Map(chosen.map((each) => [each.name, each])).values()]
  if (profilers.length === 0 || profilers.length > PROFILES_MAX)
    refuse(`1 to ${PROFILES_MAX} validators, such as 0/2`, String(profilers.length))
  return { testnet, profilers }
}
