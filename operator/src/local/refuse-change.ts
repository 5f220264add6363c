import { existsSync } from 'node:fs'
import { totalmem } from 'node:os'
import { basename } from 'node:path'
import { checkSuccessorEpochs } from '@shardnet/node/config'
import { formatSetFlag } from '../api/schema/problem.ts'
import type { Testnet } from '../api/testnet.ts'
import { findForbiddenChanges } from '../plan/network/change.ts'
import { findDiskSizeProblem, leastDiskSize } from '../plan/network/disk-budget.ts'
import { NOTHING_OBSERVED, type ObservedTestnet } from '../plan/network/observed.ts'
import { planTestnet } from '../plan/testnet/plan-testnet.ts'
import { deriveWantedNetwork, isGenerationWanted } from '../plan/network/wanted.ts'
import { buildSuggestedCommands } from './state/advice.ts'
import { hasFolderLock } from './state/claim.ts'
import { LocalError } from './state/local-error.ts'
import type { Mode } from './state/mode.ts'
import { listShardnetFiles } from './state/own-files.ts'
import { formatProblemLine } from './state/problem-text.ts'
import { TESTNET_FILES } from './state/testnet-files.ts'
import type { TestnetFolder } from './state/testnet-folder.ts'
import type { GenerationState, Origin } from './state/testnet-state.ts'

/**
 * Checks that a local testnet can change from the document `before` to `after`.
 * @throws {LocalError} with the problems and advice if it cannot.
 */
export function assertTestnetChangeAllowed(before: Testnet, after: Testnet): void {
  const problems = findForbiddenChanges(before, after)
  if (problems.length === 0) return
  const policy = (['Live', 'Recreate'] as const).find(
    (reshard) =>
      findForbiddenChanges(before, { ...after, spec: { ...after.spec, reshard } }).length === 0,
  )
  const hints = {
    Live: 'On this machine, add --set reshard=Live, which keeps the ledger.',
    Recreate:
      'On this machine, choose another --name to keep this ledger; --set reshard=Recreate discards it.',
  }
  const { name } = before.metadata
  const { up, removeData } = buildSuggestedCommands(name)
  const anew = `Choose another --name to keep testnet ${name}. To remove it: ${removeData}`
  const hint = [policy === undefined ? anew : hints[policy], `To run it as it is: ${up}`]
  throw new LocalError('unsupported', [...problems.map(formatProblemLine), ...hint].join('\n'))
}

/**
 * Checks that a document has no field of another backend. The document of a simulation has no limit
 * on its size, a program has no supervisor, and a local testnet is suspended by stopping it.
 * @throws {LocalError} for `spec.simulation`, `spec.program` or `spec.suspend`.
 */
export function assertOnlyLocalFields({ metadata, spec }: Testnet): void {
  if (spec.simulation !== undefined) {
    const message = 'spec.simulation: expected none without --simulate, got one. Add --simulate'
    throw new LocalError('unsupported', message)
  }
  if (spec.program !== undefined) {
    const message = 'spec.program: expected none, got one. A program runs only with start and sweep'
    throw new LocalError('unsupported', message)
  }
  if (spec.suspend === true) {
    const message = `spec.suspend: expected false on this machine, got true. To stop the testnet and keep its ledger: ${buildSuggestedCommands(metadata.name).down}`
    throw new LocalError('unsupported', message)
  }
}

/**
 * Checks that a testnet with distributed keys does not run in dense mode.
 * @throws {LocalError} if it would, since one process would then hold the keys of several
 * validators.
 */
export function assertModeSuitsKeys({ spec }: Testnet, mode: Mode | 'bySize' | undefined): void {
  if (mode !== 'dense' || spec.genesis.keys !== 'Distributed') return
  const expected =
    'processes, because with distributed keys no process may hold the keys of two validators'
  throw new LocalError('unsupported', `--mode: expected ${expected}, got dense`)
}

/** The least private memory of an idle validator, by mode. */
export const VALIDATOR_BYTES_MIN = { processes: 50e6, dense: 8e6 } as const

/**
 * Checks that a testnet's validators fit in this machine's memory, since the kernel would kill some
 * of them, or other programs.
 * @throws {LocalError} if they do not.
 */
export function assertEnoughMemory({ spec }: Testnet, mode: Mode): void {
  const wanted = spec.shards * spec.validatorsPerShard
  const room = Math.floor(totalmem() / VALIDATOR_BYTES_MIN[mode])
  if (wanted <= room) return
  const expected = `at most ${room} validators, which fit in ${(totalmem() / 1e9).toFixed(1)} GB of memory with --mode ${mode}`
  const hint = 'A larger testnet needs a cluster, or start --simulate.'
  throw new LocalError(
    'unsupported',
    `shards x validators: expected ${expected}, got ${wanted}\n${hint}`,
  )
}

/**
 * Checks that the network which a document leads to fits its disks.
 * @throws {LocalError} with the least size that fits, if it does not.
 */
export function assertDisksLargeEnough(
  document: Testnet,
  known: readonly GenerationState[],
  origin?: Origin,
): void {
  const { disk } = planTestnet(
    document,
    { ...buildObservedTestnet(document, known), origin },
    'local',
  )
  const problem = findDiskSizeProblem(disk, document.spec.storage.size, 'local')
  if (problem === null) return
  const flag = formatSetFlag({ path: 'spec.storage.size', suggested: leastDiskSize(disk, 'local') })
  throw new LocalError('unsupported', `${problem} Use ${flag}`)
}

/**
 * Checks that a document which needs a successor has epochs long enough for one. A first network
 * may have shorter epochs, so a return to its document is allowed.
 * @throws {LocalError} if the epochs are too short.
 */
export function assertEpochsLongEnough(document: Testnet, known: readonly GenerationState[]): void {
  const [problem] = checkSuccessorEpochs(document.spec.protocol, 'spec.protocol')
  const hasLedger = known.some(({ ceremony }) => ceremony === undefined)
  if (problem === undefined || !hasLedger || document.spec.reshard !== 'Live') return
  const observed = buildObservedTestnet(document, known)
  const wanted = deriveWantedNetwork(document, observed, 'local')
  if (observed.generations.some((each) => isGenerationWanted(wanted, each))) return
  const hint = `Nothing has changed. Use ${formatSetFlag(problem)}`
  throw new LocalError('unsupported', `${formatProblemLine(problem)}\n${hint}`)
}

function buildObservedTestnet(
  { metadata }: Testnet,
  known: readonly GenerationState[],
): ObservedTestnet {
  const generations = known.map(({ networkId, isEnding, attempt, ceremony, regions, ...state }) => {
    const network = { testnet: metadata.name, ...state.network }
    const { overridden } = state
    return { network, networkId, shards: [], isEnding, attempt, ceremony, regions, overridden }
  })
  return { ...NOTHING_OBSERVED, generations }
}

/**
 * Checks that a new testnet would not overwrite files that are already in its folder.
 * @throws {LocalError} if it would.
 */
export function assertNoConflictingFiles(folder: TestnetFolder): void {
  if (existsSync(folder.stateFile)) return
  // Another launcher may be writing its claim and its first state just now.
  const isOfLaunch = (name: string): boolean =>
    /^(?:claim|testnet)\.json\./.test(name) || (name === 'claim.json' && hasFolderLock(folder.root))
  const file = listShardnetFiles(folder.root, TESTNET_FILES).find(
    (each) => !isOfLaunch(basename(each)),
  )
  if (file === undefined || existsSync(folder.stateFile)) return
  const message = `${folder.root} is not a testnet, and a new one would overwrite ${file}: choose another name, or move that folder away.`
  throw new LocalError('unsupported', message)
}
