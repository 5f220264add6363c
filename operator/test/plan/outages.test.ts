import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import * as fc from 'fast-check'
import type { ShardStatus, TestnetStatus } from '../../src/api/testnet-status.ts'
import { SYMPTOMS } from '@shardnet/node/observe'
import type { Blocker } from '../../src/plan/testnet/hub-plan.ts'
import type { PodProblem } from '../../src/plan/kubernetes/pod-problem.ts'
import type { RecoveryPhase } from '../../src/plan/shard/recovery.ts'
import type { Resharding } from '../../src/plan/resharding/resharding-state.ts'
import { markStatusIfStale } from '../../src/plan/status/staleness.ts'
import {
  CLUSTERS,
  commits,
  OutageWorld,
  type Situation,
  VALIDATOR_STATES,
  type ValidatorState,
} from './outage-world.ts'

const four = (state: ValidatorState) => [state, state, state, state]

function conditionOf({ conditions = [] }: TestnetStatus | ShardStatus, wanted: string) {
  return conditions.find(({ type }) => type === wanted) ?? assert.fail(`no ${wanted}`)
}

/** Ready, Available, Progressing, Degraded and Steady, as T, F or U. */
function lettersOf(status: TestnetStatus): string {
  const types = ['Ready', 'Available', 'Progressing', 'Degraded', 'Steady']
  return types.map((type) => conditionOf(status, type).status[0]).join('')
}

type Row = readonly [Situation, state: string, letters: string, phase: string, message?: RegExp]

/** What any observer can see. */
const EVERYWHERE: readonly Row[] = [
  [{}, 'Available', 'TTFFT', 'Serving', /^Every shard commits blocks\.$/],
  [
    { validators: ['down'] },
    'Degraded: ValidatorsNotReady',
    'FTTTF',
    'Degraded',
    /Shard 1: 3 of 4/,
  ],
  [
    { validators: ['dead'] },
    'Degraded: NoAnswer',
    'TTFTF',
    'Degraded',
    /shard-1-0 does not answer/,
  ],
  [{ validators: ['cutOff'] }, 'Degraded: ValidatorsBehind', 'TTFTF', 'Degraded'],
  [{ validators: ['cutOff'], hasFault: true }, 'Degraded: FaultActive', 'TTFTF', 'Degraded'],
  [{ isLowOnDisk: true }, 'Unavailable: DiskLow', 'FFFTF', 'Unavailable', /are refused/],
  [{ validators: ['down', 'down'] }, 'Unavailable: QuorumMissing', 'FFTTF', 'Unavailable'],
  [{ validators: ['dead', 'dead'] }, 'Unavailable: NotCommitting', 'FFFTF', 'Unavailable'],
  [
    { validators: four('cutOff') },
    'Unavailable: NotCommitting',
    'FFFTF',
    'Unavailable',
    /since 1970-01-01T00:01:40Z/,
  ],
  [{ validators: four('dead') }, 'Unknown: NoAnswer', 'UUFTF', 'Unknown'],
  [
    { validators: ['cutOff', 'cutOff'], hasFault: true },
    'Unavailable: NotCommitting, FaultActive',
    'FFFTF',
    'Unavailable',
    /Fault cut \(partition\) is active until 1970-01-01T01:00:00Z/,
  ],
  [{ isSlow: true }, 'Available', 'TTFFT', 'Serving'],
  [{ validators: ['down'], isSlow: true }, 'Degraded: ValidatorsNotReady', 'FTTTF', 'Degraded'],
  [
    { validators: four('cutOff'), isSlow: true },
    'Unavailable: NotCommitting',
    'FFFTF',
    'Unavailable',
  ],
  [
    { isStarved: true },
    'Available',
    'TTFFT',
    'Serving',
    /Shard 1 is slow\. .* 80 % .*requests\.cpu/,
  ],
  [{ validators: ['dead'], isStarved: true }, 'Degraded: CpuStarved', 'TTFTF', 'Degraded'],
  [
    { validators: four('cutOff'), isStarved: true },
    'Unavailable: NotCommitting, CpuStarved',
    'FFFTF',
    'Unavailable',
    /short of CPU.*requests\.cpu/,
  ],
]

test('the same observations give the same state and reasons in status, in kubectl and on the page', () => {
  for (const [situation, state] of EVERYWHERE) {
    const { local, status, page } = new OutageWorld('Shards').live({}).live(situation)
    const seen = [local.state, status.state, page.state]
    assert.deepEqual(seen, [state, state, state], JSON.stringify(situation))
    assert.deepEqual(local.marks, page.marks, JSON.stringify(situation))
  }
})

const TABLE: readonly Row[] = [
  ...EVERYWHERE,
  [{ validators: four('unlisted') }, 'Degraded: ValidatorsNotReady', 'FTTTF', 'Degraded'],
  [
    { validators: four('down'), podProblem: 'Unschedulable' },
    'Unavailable: QuorumMissing, Unschedulable',
    'FFTTF',
    'Unavailable',
  ],
  [
    { validators: ['down'], recovery: 'ValidatorObserving' },
    'Degraded: ValidatorObserving',
    'FTTTF',
    'Degraded',
    /Who\. The epoch ends in 10200 blocks: about 283 min/,
  ],
  [
    { validators: ['down', 'down'], recovery: 'ValidatorObserving' },
    'Unavailable: QuorumMissing, ValidatorObserving',
    'FFTTF',
    'Unavailable',
    /cannot end until/,
  ],
  [
    { validators: ['down', 'down'], recovery: 'ValidatorJoining' },
    'Unavailable: QuorumMissing, ValidatorJoining',
    'FFTTF',
    'Unavailable',
    /If more than 1 of its validators lost their disks, it never will/,
  ],
  [{ isSetUnseen: true }, 'Updating 4/8', 'TTTFF', 'Serving'],
  [{ validators: ['down'], isRollingOut: true }, 'Updating 4/8', 'FTTFF', 'Serving'],
  [
    { validators: ['down', 'down'], isRollingOut: true },
    'Unavailable: QuorumMissing (Updating 4/8)',
    'FFTTF',
    'Unavailable',
  ],
  // The phase of such a Shard is what its member wrote last.
  [
    { withoutOperator: ['b'] },
    'Unknown: StatusStale',
    'UUFTF',
    'Serving',
    /"b" has not reported since/,
  ],
  [{ unreachable: ['b'] }, 'Unknown: ClusterUnreachable', 'UUFTF', 'Serving'],
  [
    { blocked: ['ba'] },
    'Degraded: LinkDown',
    'TTFTF',
    'Serving',
    /Cluster "b" cannot reach cluster "a": a:0 does not answer demo-g1-shard-1-0, although demo-g1-shard-0-0 runs/,
  ],
  [
    { blocked: ['ab', 'ba'] },
    'Unavailable: LinkDown',
    'FFFTF',
    'Serving',
    /^Clusters "a" and "b" cannot reach each other: b:4 .* No transfer can cross/,
  ],
  [
    { blocked: ['ab', 'ba'], validators: ['down'], podProblem: 'NodeNotReady' },
    'Unavailable: LinkDown, NodeNotReady',
    'FFTTF',
    'Degraded',
    /b:5 does not answer/,
  ],
  [{ isRpcNodeBlocked: true }, 'Degraded: LinkDown', 'FTFTF', 'Serving', /answer demo-rpc-0/],
]

test('each outage has its STATUS, conditions and PHASE, and all of them recover', () => {
  for (const [situation, state, letters, phase, message = /./] of TABLE) {
    const world = new OutageWorld('Shards').live({}).live(situation)
    const { status } = world
    const seen = [status.state, lettersOf(status), [...world.shards.values()][1]?.phase]
    assert.deepEqual(seen, [state, letters, phase], JSON.stringify(situation))
    assert.match(status.message ?? '', message)
    assert.equal(
      status.committedPerSecond,
      /Stale|Unreachable/.test(state) ? 5 : 10,
      'no stale rate',
    )
    assert.deepEqual([world.live({}).status.state, lettersOf(world.status)], ['Available', 'TTFFT'])
  }
})

test('a starved shard keeps one STATUS while its symptoms come and go, and still shows a stop', () => {
  const world = new OutageWorld('Shards').live({})
  const stateAfter = (validators: readonly ValidatorState[], seconds: number) =>
    world.live({ validators, isStarved: true }, seconds).status.state
  const symptoms = [['dead'], [], four('dead'), [], four('cutOff'), ['down'], []] as const
  for (const validators of symptoms)
    assert.equal(stateAfter(validators, 30), 'Degraded: CpuStarved')
  assert.equal(stateAfter(four('cutOff'), 40), 'Unavailable: NotCommitting, CpuStarved')
})

test('a message counts apart the shards that have another reason', () => {
  const situation: Situation = { validators: ['down', 'down'], unreachable: ['a'] }
  const { status } = new OutageWorld('Shards').live({}).live(situation)
  for (const type of ['Available', 'Degraded'])
    assert.match(conditionOf(status, type).message, /^Shard \d \(and 1 for another reason\): /)
})

test('the message for a lost node counts the ready validators once', () => {
  const situation: Situation = { validators: four('down'), podProblem: 'NodeNotReady' }
  assert.equal(
    new OutageWorld('Shards').live({}).live(situation).status.message,
    'Shard 1: 0 of 4 validators are ready; the shard needs 3. Shard 1: Why.',
  )
})

test('no condition of a Shard counts its ready validators twice', () => {
  for (const situation of [{ isStarved: true }, ...TABLE.map(([each]) => each)]) {
    const { shards } = new OutageWorld('Shards').live({}).live(situation)
    for (const { message } of [...shards.values()].flatMap(({ conditions = [] }) => conditions))
      assert.doesNotMatch(message, /validators are ready.*validators are ready/)
  }
})

test('a shard without a quorum and without a known cause names its validators', () => {
  const { status } = new OutageWorld('Shards')
    .live({})
    .live({ validators: ['dead', 'down', 'down'] })
  assert.equal(status.state, 'Unavailable: QuorumMissing')
  assert.match(status.message ?? '', /the shard needs 3\. Validator \S+shard-1-0 does not answer/)
})

test('a message counts a shard once, however many of its parts are affected', () => {
  const situation: Situation = { validators: four('down'), podProblem: 'NodeNotReady' }
  const { status } = new OutageWorld('Validators').live({}).live(situation)
  assert.equal(conditionOf(status, 'Degraded').message, 'Shard 1: In a: Why.')
})

test('a kubectl command for an object in a member cluster asks for that context', () => {
  const readMessage = (spread: 'Shards' | 'Validators') => {
    const podCommand = 'describe node n'
    const situation: Situation = { validators: ['down'], podProblem: 'NodeNotReady', podCommand }
    return conditionOf(new OutageWorld(spread).live({}).live(situation).status, 'Degraded').message
  }
  assert.equal(
    readMessage('Shards'),
    'Shard 1: See: kubectl --context CONTEXT-OF-b describe node n',
  )
  assert.equal(readMessage('Validators'), 'Shard 1: In a: See: kubectl describe node n')
})

test('a testnet is not ready while its RPC node reaches no part of a spread shard', () => {
  const { status } = new OutageWorld('Validators').live({}).live({ isRpcNodeBlocked: true })
  assert.deepEqual([status.state, lettersOf(status)], ['Degraded: LinkDown', 'FTFTF'])
})

test('a shard that is spread over clusters is judged by all of its parts', () => {
  const stateIn = (situation: Situation) =>
    new OutageWorld('Validators').live({}).live(situation).status.state
  assert.equal(stateIn({ validators: ['down'] }), 'Degraded: ValidatorsNotReady')
  assert.equal(stateIn({ validators: ['cutOff'] }), 'Degraded: ValidatorsBehind')
  assert.equal(stateIn({ validators: ['cutOff', 'dead'] }), 'Unavailable: NotCommitting')
  assert.equal(stateIn({ unreachable: ['a', 'b'] }), 'Degraded: ClusterUnreachable')
  assert.equal(stateIn({ withoutOperator: CLUSTERS }), 'Unknown: StatusStale')
})

test('kubectl shows no count of ready validators while a cluster does not report', () => {
  const readCount = (situation: Situation) =>
    new OutageWorld('Validators').live({}).live(situation).status.ready
  assert.equal(readCount({}), '8/8')
  assert.equal(readCount({ unreachable: ['b'] }), '?/8')
  assert.equal(readCount({ withoutOperator: ['b'] }), '?/8')
  const { status } = new OutageWorld('Validators').live({}).live({ withoutOperator: ['b'] })
  assert.equal(status.readyValidators, undefined)
  const silent = status.clusters?.filter((each) => each.readyValidators === undefined)
  assert.deepEqual(
    silent?.map(({ name }) => name),
    ['b'],
  )
})

test('a cut between clusters is named within a minute, also before any validator was ready', () => {
  const cut: Situation = { blocked: ['ab', 'ba'] }
  const world = new OutageWorld('Shards').live({}).live(cut, 30)
  assert.equal(world.status.state, 'Unavailable: LinkDown')
  assert.equal(world.live({}, 10).status.state, 'Available')
  const first = new OutageWorld('Validators').live({ ...cut, validators: four('unconnected') }, 30)
  assert.match(first.status.state ?? '', /^Unavailable: LinkDown \(Starting/)
})

test('a validator that dies and returns is no broken link, although others fail to reach it', () => {
  for (const spread of ['Shards', 'Validators'] as const)
    for (const state of ['down', 'dead'] as const) {
      const world = new OutageWorld(spread).live({})
      for (let round = 0; round < 16; round++) {
        const { status } = world.live({ validators: [round < 6 ? state : 'up'] }, 10)
        assert.equal(status.brokenLinks, undefined, `${spread}, ${state}, round ${round}`)
        const isMissed = [...world.shards.values()].some(({ unreachable }) => unreachable)
        assert.equal(isMissed, round >= 2 && round < 9)
      }
    }
})

test('validators that the operator never reached are not called available, and cause no writes', () => {
  const world = new OutageWorld('Shards').live({ validators: four('dead') })
  assert.deepEqual([world.status.state, lettersOf(world.status)], ['Unknown: NotObserved', 'TUFFT'])
  const [, before] = world.shards.values()
  assert.deepEqual([...world.live({ validators: four('dead') }).shards.values()][1], before)
})

test('a status that no operator renews is unknown to its reader after 90 seconds', () => {
  const { status } = new OutageWorld('Shards').live({})
  const after = (ms: number) =>
    markStatusIfStale(status, Date.parse(status.observedTime ?? '') + ms)
  assert.equal(after(70_000), status)
  const stale = after(90_000)
  assert.deepEqual([stale.state, lettersOf(stale)], ['Unknown: StatusStale', 'UUUUU'])
  assert.doesNotMatch(JSON.stringify(stale), /Every shard commits|committedPerSecond|"ready/)
  assert.equal(after(-30_000), status, 'clocks differ a little')
  assert.equal(after(-90_000).state, 'Unknown: StatusStale')
  assert.match(after(-90_000).message ?? '', /unknown time .* future/)
})

const PAGE = readFileSync(new URL('../../../docs/reference/kubernetes.md', import.meta.url), 'utf8')

/** The code spans in the first column of the page's table that has this heading. */
function documented(heading: string): readonly string[] {
  const [, rest = ''] = PAGE.split(new RegExp(`^\\| ${heading} +\\|.*\\n`, 'm'))
  const rows = rest.split('\n\n')[0]?.split('\n') ?? []
  return rows.flatMap((row) => row.split('|')[1]?.match(/(?<=`)\w[^`]*(?=`)/g) ?? [])
}

/** The compiler asks for a new reason here, and the test then for its row. */
const CAUSES: Record<
  | PodProblem['reason']
  | Exclude<Blocker['reason'], 'RollingOut' | 'SettingUp'>
  | Exclude<RecoveryPhase['reason'], 'ValidatorVoting'>
  | NonNullable<Resharding['problem']>['reason'],
  true
> = {
  ImageCannotStart: true,
  VolumeUnbound: true,
  Unschedulable: true,
  ValidatorFails: true,
  PodsRefused: true,
  KeysMissing: true,
  ImageMissing: true,
  ProgramsOff: true,
  SetupFailed: true,
  ExposedAddressesUnknown: true,
  NodePortsExhausted: true,
  DisksCannotGrow: true,
  ClusterUnknown: true,
  StepFailed: true,
  ClusterUnreachable: true,
  DisksTooSmall: true,
  InsufficientCapacity: true,
  MemoryTooSmall: true,
  NodeNotReady: true,
  PodsForbidden: true,
  VolumeLost: true,
  ValidatorJoining: true,
  ValidatorObserving: true,
  DrainTimedOut: true,
  TooManyAccounts: true,
  CannotReshard: true,
}

test('the how-to lists every condition, and every reason that is no state of a shard', () => {
  const { conditions = [] } = new OutageWorld('Shards').live({}).status
  const types = [...documented('Testnet condition'), 'Reconciling', 'Stalled']
  assert.deepEqual(
    types,
    conditions.map(({ type }) => type),
  )
  const others = ['NoMember']
  const ofKeys = ['CeremonyWaiting', 'CeremonyRefused', 'KeyRegistering', 'KeyRefused']
  const ofCuts = ['CutNotChecked', 'CutCheckFailed']
  const ofTakeovers = [
    'SecretMissing',
    'SecretUnusable',
    'GenesisMissing',
    'ClaimsMissing',
    'ClaimsUnusable',
    'LedgerInUse',
    'SpecDiffers',
    'RemainsKept',
  ]
  const reasons = [...Object.keys(CAUSES), ...ofKeys, ...ofCuts, ...ofTakeovers, ...others]
  assert.deepEqual(new Set(documented('Reason')), new Set(reasons))
})

const FORMS = documented('`STATUS`').map((form) =>
  form.replaceAll(/\d+/g, '\\d+').replace('REASONS', '\\w+(, \\w+)?( \\(.+\\))?'),
)
/** The reasons that docs/reference/states.md has beside the symptoms. */
const OF_STATES = [
  'LinkDown',
  'CpuStarved',
  'VotersMissing',
  'NotObserved',
  'StatusStale',
  'FaultActive',
  'RpcNodeFails',
]
const REASONS = new Set([...documented('Reason'), ...SYMPTOMS, ...OF_STATES])

/** What has to hold between STATUS and the conditions at any moment. */
function assertConsistent(status: TestnetStatus): void {
  const { state = '', message = '' } = status
  const is = (type: string): boolean => conditionOf(status, type).status === 'True'
  const available = conditionOf(status, 'Available')
  const degraded = conditionOf(status, 'Degraded')
  assert.match(state, new RegExp(`^(${FORMS.join('|')})$`))
  assert.equal(state.startsWith('Unavailable'), available.status === 'False')
  assert.equal(state.startsWith('Unknown'), available.status === 'Unknown')
  assert.equal(state.startsWith('Degraded'), is('Available') && is('Degraded'))
  assert.equal(
    state === 'Available',
    is('Ready') && is('Available') && !is('Degraded') && !is('Progressing'),
  )
  for (const shown of [
    ...(is('Available') ? [] : [available]),
    ...(is('Degraded') ? [degraded] : []),
  ]) {
    assert.ok(state.includes(shown.reason) && message.includes(shown.message), shown.reason)
    assert.ok(REASONS.has(shown.reason), shown.reason)
  }
  if (available.status === 'False')
    assert.ok(is('Degraded') && (is('Reconciling') || is('Stalled')))
  if (is('Ready')) assert.ok(is('Available') || available.reason === 'NotObserved')
  if (is('Steady')) assert.ok(is('Ready') && !is('Degraded') && !is('Progressing'))
  assert.notEqual(conditionOf(status, 'Ready').reason, 'StartingValidators', 'they had started')
}

const states = Object.keys(VALIDATOR_STATES) as ValidatorState[]
const rarely = <Value>(value: fc.Arbitrary<Value>, usual: Value) =>
  fc.oneof({ arbitrary: fc.constant(usual), weight: 3 }, value)
const situations = fc.record({
  validators: fc.array(fc.constantFrom('up', 'up', ...states), { minLength: 4, maxLength: 4 }),
  podProblem: rarely(
    fc.constantFrom<Situation['podProblem']>('Unschedulable', 'ValidatorFails'),
    undefined,
  ),
  recovery: rarely(
    fc.constantFrom<Situation['recovery']>('VolumeLost', 'ValidatorObserving'),
    undefined,
  ),
  isRollingOut: rarely(fc.boolean(), false),
  hasFault: rarely(fc.boolean(), false),
  blocked: rarely(fc.subarray(['ab', 'ba', 'cd']), []),
  withoutOperator: rarely(fc.subarray([...CLUSTERS]), []),
  unreachable: rarely(fc.subarray([...CLUSTERS]), []),
})

test('STATUS and conditions always agree with each other, and eventually with the real state', async () => {
  const spreads = fc.constantFrom('Shards', 'Validators')
  const histories = fc.array(situations, { minLength: 1, maxLength: 3 })
  const property = fc.property(spreads, histories, (spread, history) => {
    const world = new OutageWorld(spread).live({}, 20)
    for (const situation of history) {
      for (let round = 0; round < 10; round++) assertConsistent(world.live(situation, 10).status)
      const { status, reason } = conditionOf(world.status, 'Available')
      if (status === 'True') assert.ok(commits(situation), 'available, and it stands')
      if (reason === 'NotCommitting' && spread === 'Shards')
        assert.ok(!commits(situation), 'said to stand, and it commits')
      if (world.status.state === 'Available') assert.deepEqual(situation.validators, four('up'))
      for (const { from, to } of world.status.brokenLinks ?? [])
        assert.ok(situation.blocked.includes(`${from}${to}`), 'said to be down, and it works')
    }
  })
  await fc.assert(property, {
    numRuns: process.env['SHARDNET_EXHAUSTIVE'] === undefined ? 60 : 3_000,
  })
})
