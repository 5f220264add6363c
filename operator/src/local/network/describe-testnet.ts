import { type Plan, planTestnet } from '../../plan/testnet/plan-testnet.ts'
import { planShardSets, listShardValidators } from '../../plan/network/shard-plan.ts'
import type { Generation } from './generation.ts'
import { LocalBackend } from './local-backend.ts'
import {
  accountTableFile,
  generationFiles,
  type TestnetFolder,
  validatorFiles,
} from '../state/testnet-folder.ts'
import type { TestnetState } from '../state/testnet-state.ts'
import type { ReshardingStatus, TestnetStatus } from '../state/testnet-status.ts'

/**
 * A local testnet's folder, state and backend, with the plan made from the backend's observations.
 */
export interface PlannedTestnet {
  readonly folder: TestnetFolder
  readonly state: TestnetState
  readonly backend: LocalBackend
  readonly plan: Plan
}

/** Builds the status of a testnet without a running supervisor, from its state file. */
export function buildStoppedStatus(folder: TestnetFolder, state: TestnetState): TestnetStatus {
  const options = { folder, cacheFolder: '', program: '', onChange: () => undefined }
  const backend = new LocalBackend(options, state)
  // A ttl counts from the next launch.
  const plan = planTestnet(state.document, { ...backend.observe(0), ageMs: 0 }, 'local')
  const described = buildCommonTestnetStatus({ folder, state, backend, plan })
  const message = 'The change continues when the testnet is started again.'
  const resharding = described.resharding && { ...described.resharding, message }
  const idle = { supervisor: null, url: null, rpcNode: null, problem: null, steps: [], faults: [] }
  return { ...described, ...idle, resharding, state: 'stopped' }
}

/** Builds the fields of a testnet's status that do not depend on whether a supervisor runs. */
export function buildCommonTestnetStatus(testnet: PlannedTestnet) {
  const { folder, state, backend, plan } = testnet
  const serving = backend.find(plan.serving)
  const ceremony = serving?.state.ceremony
  const hasGenesis = serving !== undefined && ceremony === undefined
  const listValidators = ({ sets }: Generation) => sets.flatMap((set) => set.status())
  return {
    name: state.document.metadata.name,
    mode: state.mode,
    folder: folder.root,
    createdAtMs: state.createdAtMs,
    document: state.document,
    network: serving?.state.network ?? null,
    networkId: hasGenesis ? serving.state.networkId : null,
    ...(serving?.state.regions && { regions: serving.state.regions }),
    ...(ceremony === undefined ? {} : { ceremony }),
    genesisFile: hasGenesis ? generationFiles(folder, plan.serving).genesisFile : null,
    accountsFile: serving === undefined ? null : accountTableFile(folder, serving.state.network),
    ...(state.origin && {
      origin: { networkId: state.origin.networkId, directory: folder.originDirectory },
    }),
    validators: serving === undefined ? [] : listValidators(serving),
    handover: serving?.state.handover ?? null,
    otherValidators: backend.generations.filter((each) => each !== serving).flatMap(listValidators),
    generations: describeGenerations(testnet),
    resharding: buildReshardingStatus(testnet),
  }
}

function describeGenerations({ folder, state }: PlannedTestnet): TestnetStatus['generations'] {
  const { document, predecessors, generations } = state
  return [...predecessors, ...generations].map(({ network, networkId }) => {
    const { shards, validatorsPerShard, generation } = network
    const sized = { ...document, spec: { ...document.spec, shards, validatorsPerShard } }
    const sets = planShardSets(sized, { testnet: document.metadata.name, ...network })
    const validators = sets.flatMap(listShardValidators).map(({ name, shard, validator }) => {
      const { dataDirectory, logFile } = validatorFiles(folder, generation, shard, validator)
      return { name, shard, validator, dataDirectory, logFile }
    })
    const { genesisFile } = generationFiles(folder, network)
    return { network, networkId, genesisFile, validators }
  })
}

/**
 * Builds the status of a resharding or other replacement of a generation. Returns null if the
 * testnet has only the generation that its document asks for.
 */
export function buildReshardingStatus({
  state,
  backend,
  plan,
}: PlannedTestnet): ReshardingStatus | null {
  const { resharding, network, serving, conditions, ending, rpcNodeWait } = plan
  const paused = state.document.spec.paused
    ? 'The testnet has spec.paused, so the change is on hold.'
    : null
  if (resharding !== null) {
    const { phase, done, total, message, problem } = resharding
    return { phase, progress: `${done}/${total}`, message, problem: problem?.message ?? paused }
  }
  if (network.generation !== serving.generation) {
    const message = `${conditions.find(({ type }) => type === 'Ready')?.message}.`
    return { phase: 'recreating', progress: '', message, problem: paused }
  }
  const going = backend.generations
    .map((each) => each.state.network.generation)
    .filter((generation) => generation !== serving.generation)
  if (going.length === 0 || ending !== null) return null
  const stopping = `Generation ${serving.generation} serves, and generation ${going.join(' and ')} is being stopped.`
  const message = rpcNodeWait?.message ?? stopping
  return { phase: 'removing', progress: '', message, problem: paused }
}
