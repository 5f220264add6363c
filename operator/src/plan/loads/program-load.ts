/** A load on a `spec.program`: what it may ask for, and what its pod is told. */
import {
  durationMs,
  ENDPOINTS_MAX,
  findChainKind,
  findChainProblems,
  type LoadProblem,
  needsFunder,
  resolveArrivals,
  scheduleMs,
  WorkloadSpec,
} from '@shardnet/load-generator/schema'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import type { LoadTest } from '../../api/load-test.ts'
import { CATCH_UP, LoadedProgram } from '../../api/program.ts'

/** The variable of a load's pod that has its {@link ProgramLoad}. */
export const PROGRAM_LOAD_VARIABLE = 'SHARDNET_PROGRAM'
/** The file in a load's pod that has the key of the agents' tunnels. */
export const PROGRAM_KEY_FILE = '/etc/shardnet/keys/secret'

/** Matches what is no name of a variable, and the names that each validator gets anyway. */
const UNFIT_NAME = /=|^(?:INDEX|DIR|)$/

/** The schema of what a load's pod knows of a program and its validators. */
export const ProgramLoad = z.object({
  program: LoadedProgram,
  generation: z.int(),
  validators: z.int(),
  peerHost: z.string(),
  /**
   * The partitions among the faults, each with its Fault's name and its least number of targets.
   */
  partitions: z.array(z.object({ index: z.int(), name: z.string(), targets: z.int() })),
})
export type ProgramLoad = z.infer<typeof ProgramLoad>

/** Lists what a program's validators cannot do of a LoadTest. Paths begin below `spec`. Pure. */
export function findProgramLoadProblems(
  program: LoadedProgram,
  size: number,
  loadTest: LoadTest,
): readonly LoadProblem[] {
  const { faults, arrivals, search, generators } = loadTest.spec
  const problems: LoadProblem[] = []
  const expect = (holds: boolean, path: string, expected: string, got: unknown): void => {
    if (!holds) problems.push({ path, expected, got: String(got) })
  }
  const { profile } = program.chain
  const isSigned = profile === 'signed'
  const sending = 'one that sends something in a search'
  expect(search === undefined || profile !== 'none', 'program.chain.profile', sending, profile)
  const seedOnly = 'only a seed with program: set program.chain.profile'
  expect(!hasOwnWorkload(loadTest), 'workload', seedOnly, 'more')
  expect(!isSigned || generators === 1, 'generators', '1 with the profile signed', generators)
  for (const [index, { action, selector }] of faults.entries()) {
    const lossless = 'delay, bandwidth or partition with program: a TCP stream loses no part'
    expect(action !== 'loss', `faults[${index}].action`, lossless, action)
    const named = 'validators in its place: the proposer of a program is unknown'
    expect(selector.role !== 'Proposer', `faults[${index}].selector.role`, named, selector.role)
    const isThird = selector.role !== 'FaultyMinority' || program.tolerates !== 'minority'
    const listed = 'validators in its place with program.tolerates: minority'
    expect(isThird, `faults[${index}].selector.role`, listed, selector.role)
  }
  for (const name of [program, ...(program.upgrades ?? [])].flatMap(({ env }) =>
    Object.keys(env ?? {}),
  ))
    expect(
      !UNFIT_NAME.test(name),
      'program.env',
      'names without =, and neither INDEX nor DIR',
      name,
    )
  const { catchUp = CATCH_UP, metrics, ports } = program
  expect(durationMs(catchUp) > 0, 'program.catchUp', 'a time above 0', catchUp)
  const lastPort = (metrics?.port ?? 0) + ports.step * (size - 1)
  expect(!metrics || lastPort <= 65_535, 'program.metrics.port', 'ports up to 65535', lastPort)
  const loadMs = search === undefined ? scheduleMs(resolveArrivals(arrivals)) : 0
  const during = search
    ? 'no upgrade in a search'
    : `a time before the load ends at ${loadMs / 1_000}s`
  for (const [index, { at, atHeight, validators }] of (program.upgrades ?? []).entries()) {
    const last = Math.max(...validators)
    const path = `program.upgrades[${index}]`
    expect(last < size, `${path}.validators`, `indexes below ${size}`, last)
    const hasOneTrigger = (at === undefined) !== (atHeight === undefined)
    expect(hasOneTrigger, path, 'either at or atHeight', at === undefined ? 'neither' : 'both')
    const isInTime = at === undefined ? search === undefined : durationMs(at) < loadMs
    expect(isInTime, `${path}.${at === undefined ? 'atHeight' : 'at'}`, during, at ?? atHeight)
  }
  // Placeholders for the inputs that the run supplies.
  const length = Math.min(ENDPOINTS_MAX, Math.max(1, size - new Set(program.twins).size))
  const inputs = {
    endpoints: Array.from({ length }, (_, index) => `127.0.0.1:${index + 1}`),
    ...(isSigned ? { file: '' } : needsFunder(program.chain) && { funder: '' }),
  }
  for (const { path, expected, got } of findChainProblems(program.chain, inputs))
    expect(false, `program.chain.${path}`, expected, got)
  return problems
}

/** Lists why a cluster cannot run a LoadTest on a program, with whole paths. Pure. */
export function findClusterLoadProblems(
  program: LoadedProgram,
  { validatorsPerShard }: { readonly validatorsPerShard: number },
  loadTest: LoadTest,
): readonly LoadProblem[] {
  const { kind } = program.chain
  const lacksDriver = findChainKind(kind).isDriver && !loadTest.spec.workloadConfigMap
  const expected = `the ConfigMap that has the driver ${kind}`
  return [
    ...findProgramLoadProblems(program, validatorsPerShard, loadTest),
    ...(lacksDriver ? [{ path: 'workloadConfigMap', expected, got: 'none' }] : []),
  ].map((each) => ({ ...each, path: `spec.${each.path}` }))
}

/**
 * Whether a LoadTest sets a field of its workload other than the seed, which no other chain has.
 */
export function hasOwnWorkload({ spec }: LoadTest): boolean {
  const workload = WorkloadSpec.parse({})
  return !isDeepStrictEqual({ ...spec.workload, seed: workload.seed }, workload)
}
