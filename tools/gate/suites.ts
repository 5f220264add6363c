import { longTests } from '../long-tests.ts'

/** A part of the gate: one command, and what it does not depend on. */
export interface Suite {
  readonly name: string
  /** Run from the project's root. */
  readonly command: readonly [program: string, ...words: string[]]
  /** Variables that choose its cases. */
  readonly environment?: Readonly<Record<string, string>>
  /**
   * Paths whose content cannot change the outcome, as git's pathspecs from the root. Everything
   * else is an input, so a new folder counts until somebody writes here that it does not. Null for
   * a suite that runs each time.
   */
  readonly ignores: readonly string[] | null
  /**
   * It only computes, installs nothing and has no limit in real time, so it runs beside the other
   * suites at the lowest priority.
   */
  readonly isBackground?: boolean
  /** Commands that print the version of a program that no lock pins. */
  readonly programs?: readonly (readonly [program: string, ...words: string[]])[]
}

/** What people read, and what only tools for the sources load. */
const PAGES = [
  '*.md',
  'docs',
  'findings',
  '.ci',
  'LICENSE',
  '.oxfmtrc.json',
  '.oxlintrc.json',
  'knip.jsonc',
]
const ROOMS = [
  ...[
    'native',
    'protocol',
    'node',
    'load-generator',
    'simulator',
    'operator',
    'dashboards',
    'charts',
  ],
  ...['proof', 'cli', 'infra', 'e2e', 'tools'],
] as const

/** Ignores all rooms but these, and the unit tests of these but for those of `tested`. */
function allBut(rooms: string, tested = ''): readonly string[] {
  const needed = rooms.split(' ')
  return [
    ...PAGES,
    ...ROOMS.filter((room) => !needed.includes(room)).flatMap((room) => PARTS[room] ?? [room]),
    ...needed.filter((room) => !tested.split(' ').includes(room)).map((room) => `${room}/test`),
    ...JUDGES,
  ]
}

/** cli/launch.cjs starts every npm command. */
const PARTS: Partial<Record<(typeof ROOMS)[number], readonly string[]>> = {
  cli: ['cli/src', 'cli/bench', 'cli/test'],
}
/** What looks at the sources and at the results of suites. */
const JUDGES = ['tools/gate', 'tools/gate.ts', 'tools/check.ts', 'tools/night.ts', 'tools/tidy']

/** Earlier runs, which only `--resume` reads. */
const COUNTED = 'simulator/counters.json'

/**
 * What only validators do. Suites about the operator, the clouds and what people see start
 * validators as well, but what these do is proved by the tests of the node, the simulator and
 * chaos; the suite that is repeated each time looks for what lies between.
 */
const INSIDE_A_VALIDATOR = [
  ...[
    'protocol/src/consensus',
    'protocol/src/crossshard',
    'protocol/src/log',
    'protocol/src/memory',
  ],
  ...['node/src/audit', 'node/bench', 'node/src/host/batches', 'node/src/host/chain'],
  ...['node/src/host/consensus', 'node/src/host/log', 'node/src/host/network'],
  'node/src/host/state-store',
]

/** The operator, what it starts, and the command line by which the suites send load. */
const AROUND_THE_OPERATOR =
  'native protocol node load-generator operator dashboards charts cli e2e tools'

/** What of e2e/ only some suites look into, and which. */
const LOOKED_INTO_BY: readonly (readonly [path: string, ...suites: string[]])[] = [
  ['e2e/suites/live-page', 'live-page'],
  ['e2e/suites/monitoring', 'monitoring'],
  ['e2e/monitoring', 'monitoring'],
  ['e2e/suites/infra', 'infra'],
  ['e2e/pulumi', 'infra', 'clouds'],
  ['e2e/suites/clouds', 'clouds'],
  ['e2e/suites/control-plane', 'control-plane'],
  ['e2e/operator/rights-stage.ts', 'control-plane'],
  ['e2e/operator/rights-story.ts', 'control-plane'],
  ['e2e/operator/snapshot.ts', 'control-plane', 'real-pods'],
  ['e2e/suites/real-pods', 'real-pods'],
  ['e2e/scale', 'scale'],
]

/** What of e2e/ this suite does not look into. */
function othersThan(suite: string): readonly string[] {
  return LOOKED_INTO_BY.flatMap(([path, ...suites]) => (suites.includes(suite) ? [] : [path]))
}

/** The programs of a cluster are built with the Go that is there. */
const GO = [['go', 'env', 'GOVERSION']] as const

/** The rooms that each group of long tests depends on, and those whose tests are in it. */
const ROOMS_OF_TESTS: Record<(typeof longTests)[number]['name'], readonly string[]> = {
  'command line on testnets': allBut(
    'native protocol node load-generator operator dashboards cli tools',
    'cli',
  ),
  'processes of a testnet': allBut(
    'native protocol node load-generator operator tools',
    'node operator',
  ),
  'loads in real time': allBut('native protocol node load-generator tools', 'load-generator'),
  'tests of the simulator': allBut(
    'native protocol node load-generator simulator tools',
    'simulator',
  ),
  'signatures against a second implementation': allBut('native protocol node tools', 'node'),
  'verdicts over many seeds': allBut('protocol node load-generator tools', 'load-generator'),
}

/** What has to pass before a change lands, what fails soonest first. */
export const suites: readonly Suite[] = [
  { name: 'check', command: ['npm', 'run', 'check'], ignores: null },
  { name: 'generated files', command: ['npm', 'run', 'generate', '--', '--check'], ignores: null },
  { name: 'quick tests', command: ['npm', 'test'], ignores: null },
  {
    name: 'npm start',
    command: ['npm', 'start', '--', '--rate', '50', '--duration', '10s'],
    ignores: null,
  },
  ...longTests.map(({ name, paths }): Suite => ({
    name,
    command: ['npm', 'test', '--', ...paths],
    ignores: ROOMS_OF_TESTS[name],
  })),
  {
    name: 'simulated testnets',
    command: ['npm', 'run', 'sim', '--', '--seeds', '2000'],
    isBackground: true,
    ignores: [...allBut('native protocol node simulator'), COUNTED],
  },
  {
    name: 'Twins',
    command: ['npm', 'run', 'sim', '--', '--twins', '20000'],
    isBackground: true,
    ignores: [...allBut('protocol node simulator'), COUNTED],
  },
  {
    name: 'seeded bugs that are found soon',
    command: ['npm', 'run', 'sim', '--', '--mutants', '--quick', '--within', '300'],
    isBackground: true,
    ignores: [...allBut('native protocol node simulator'), COUNTED],
  },
  {
    name: 'safety proof',
    command: ['npm', 'run', 'prove', '--', '--install'],
    ignores: [...allBut('protocol node simulator proof'), COUNTED],
  },
  {
    name: 'chaos on real processes, short form',
    command: ['npm', 'run', 'chaos', '--', '--seed', '1', '--for', '1m'],
    ignores: [
      ...allBut('native protocol node load-generator operator e2e tools'),
      ...othersThan('chaos'),
    ],
  },
  {
    name: 'epochs on real processes',
    command: ['npm', 'run', 'chaos', '--', '--seed', '1', '--play', 'epochs', '--rate', '40'],
    ignores: [
      ...allBut('native protocol node load-generator operator e2e tools'),
      ...othersThan('chaos'),
    ],
  },
  {
    name: 'signature kernel',
    command: ['native/check.sh', '--install'],
    ignores: allBut('native'),
  },
  {
    name: 'testnet on real pods',
    command: ['npm', 'run', 'e2e', '--', '--install', 'real-pods'],
    ignores: [
      ...allBut(AROUND_THE_OPERATOR),
      ...INSIDE_A_VALIDATOR,
      ...othersThan('real-pods'),
      'e2e/chaos',
    ],
    programs: GO,
  },
  {
    name: 'live page in a browser',
    command: ['npm', 'run', 'e2e', '--', '--install', 'live-page'],
    ignores: [
      ...allBut(AROUND_THE_OPERATOR),
      ...INSIDE_A_VALIDATOR,
      ...othersThan('live-page'),
      'e2e/chaos',
    ],
  },
  {
    name: 'infra, under mocks',
    command: ['npm', 'run', 'test:infra'],
    ignores: [
      ...allBut(
        'native protocol node load-generator operator dashboards charts cli infra tools',
        'infra',
      ),
      ...INSIDE_A_VALIDATOR,
    ],
  },
  {
    name: 'monitoring on real parts',
    command: ['npm', 'run', 'e2e', '--', 'monitoring'],
    ignores: [...allBut(AROUND_THE_OPERATOR), ...INSIDE_A_VALIDATOR, ...othersThan('monitoring')],
    programs: GO,
  },
  {
    name: 'infra, under the real engine',
    command: ['npm', 'run', 'e2e', '--', 'infra'],
    ignores: [
      ...allBut('load-generator operator charts infra e2e tools', 'infra'),
      ...othersThan('infra'),
      'e2e/chaos',
      ...['client', 'hub', 'member', 'plan', 'run'].map((part) => `operator/src/${part}`),
    ],
    programs: GO,
  },
  {
    name: 'example stack under load',
    command: ['npm', 'run', 'e2e', '--', '--install', 'clouds'],
    ignores: [
      ...allBut(`${AROUND_THE_OPERATOR} infra`, 'infra'),
      ...INSIDE_A_VALIDATOR,
      ...othersThan('clouds'),
      'e2e/chaos',
    ],
    programs: GO,
  },
  {
    name: 'operator at scale, 1,000 validators',
    command: ['npm', 'run', 'bench', '--', '--operator', '--check'],
    ignores: [
      ...allBut(AROUND_THE_OPERATOR),
      ...INSIDE_A_VALIDATOR,
      ...othersThan('scale'),
      'e2e/chaos',
    ],
    programs: GO,
  },
  {
    name: 'operator on a real control plane',
    command: ['npm', 'run', 'e2e', '--', 'control-plane', '--cases', '20'],
    // Chooses kills, lost events and rights, the same ones each time; npm run night takes all of
    // them.
    environment: { SHARDNET_SEED: '7' },
    ignores: [
      ...allBut(AROUND_THE_OPERATOR),
      ...INSIDE_A_VALIDATOR,
      ...othersThan('control-plane'),
      'e2e/chaos',
    ],
    programs: GO,
  },
]
