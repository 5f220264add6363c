/** Checks a run with a `spec.program` before any of its scripts runs. */
import { ENDPOINTS_MAX } from '@shardnet/load-generator/schema'
import {
  defaultTestnet,
  computeProgramPorts,
  PodFields,
  type Program,
  type RunDocuments,
} from '@shardnet/operator/api'
import { findProgramLoadProblems } from '@shardnet/operator/plan'
import { findMissingNamespaceSupport } from '@shardnet/operator/program'
import { isDeepStrictEqual } from 'node:util'
import { formatFlagProblem } from '../process/input-error.ts'

/** The fields of a Testnet's spec that have an effect when it has a `program`. */
const USED = new Set(['program', 'shards', 'validatorsPerShard', 'placement'])
/** The further fields that have an effect on a program in a cluster. */
const USED_IN_CLUSTER = new Set([
  ...Object.keys(PodFields.shape),
  ...'image storage reshard suspend paused ttl'.split(' '),
])
const PORT_MAX = 65_535

/**
 * Returns an error line for each field of the run that a `spec.program` does not support or would
 * ignore.
 */
export function checkProgramRun(
  program: Program,
  documents: RunDocuments,
  isInCluster = false,
): readonly string[] {
  const { spec } = documents.testnet
  const size = spec.validatorsPerShard
  const { twins = [] } = program
  const problems: string[] = []
  const expect = (holds: boolean, path: string, expected: string, got: unknown): void => {
    if (!holds) problems.push(formatFlagProblem(`spec.${path}`, expected, String(got)))
  }
  expect(spec.shards === 1, 'shards', '1 with program', spec.shards)
  expect(size <= ENDPOINTS_MAX, 'validatorsPerShard', `at most ${ENDPOINTS_MAX} with program`, size)
  // A manifest with an image is meant for clusters too.
  const hasImage = program.image !== undefined
  expect(hasImage || !isInCluster, 'program.image', 'the image in which the scripts run', 'none')
  expect(twins.length === 0 || !isInCluster, 'program.twins', 'none in a cluster', twins)
  const ignored = 'none with program, on which it has no effect'
  for (const [name, value] of Object.entries(spec)) {
    const isDefault = isDeepStrictEqual(value, Reflect.get(defaultTestnet().spec, name))
    expect(
      USED.has(name) || isDefault || (hasImage && USED_IN_CLUSTER.has(name)),
      name,
      ignored,
      'one',
    )
  }
  const clusters = spec.placement.clusters.map(({ name }) => name)
  const emulated = 'none with program, or cloud regions of equal weight, which are emulated'
  expect(hasImage || clusters.length === 0, 'placement.clusters', emulated, clusters)
  expect(Math.max(0, ...twins) < size, 'program.twins', `indexes below ${size}`, twins)
  const honest = size - new Set(twins).size
  expect(honest >= 2, 'program.twins', 'a list that leaves two honest validators', twins)
  expect(!/(?<!\\)\\u0000/.test(JSON.stringify(program)), 'program', 'text without a NUL', 'one')
  const clash = findPortProblem(program, size)
  expect(clash === null, 'program.ports', `ports that differ, up to ${PORT_MAX}`, clash)
  for (const { path, expected, got } of findProgramLoadProblems(program, size, documents.loadTest))
    expect(false, path, expected, got)
  return problems
}

/**
 * Returns an error line that lists the parts of a run that need network namespaces, if this user
 * cannot create them.
 */
export function checkNamespaceSupport({
  testnet: { spec },
  loadTest,
}: RunDocuments): readonly string[] {
  const needs = [
    ...loadTest.spec.faults.flatMap(({ action }, index) =>
      action === 'kill' || action === 'pause' ? [] : `spec.faults[${index}] (${action})`,
    ),
    ...(spec.placement.regions?.length ? ['spec.placement.regions'] : []),
    ...(spec.program?.twins ? ['spec.program.twins'] : []),
  ]
  const remedy = needs.length === 0 ? null : findMissingNamespaceSupport()
  if (remedy === null) return []
  return [
    `${needs.join(', ')}: expected a network namespace for each validator, which needs ${remedy}`,
  ]
}

function findPortProblem(program: Program, size: number): string | null {
  const owners = new Map<number, number>()
  for (let validator = 0; validator < size; validator++) {
    const { rpc, peers } = computeProgramPorts(program, validator)
    for (const port of [rpc, ...peers]) {
      if (port > PORT_MAX) return `${port} for validator ${validator}`
      if (owners.has(port)) return `${port} for validators ${owners.get(port)} and ${validator}`
      owners.set(port, validator)
    }
  }
  return null
}
