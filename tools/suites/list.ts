import { longTests } from '../long-tests.ts'

/** One command that passes or fails. */
export interface Suite {
  readonly name: string
  /** For `sh`, in the project's root. */
  readonly command: string
  /** What `--exhaustive` runs in its place: more seeds, longer runs, every case. */
  readonly exhaustive?: string
}

/** Of cli/test: what a first user types, and the launcher. */
const CLI_SHORT = ['launch', 'npx', 'testnet', 'fault'].map((name) => `cli/test/${name}.test.ts`)

const longSuites = longTests.map(({ name, paths }): Suite => {
  const command = `npm test -- ${paths.join(' ')}`
  return { name, command, exhaustive: `${command} --exhaustive` }
})

/**
 * What every change has to pass, quickest failure first. It compiles nothing, and has to end within
 * 30 minutes on a new machine with two slow cores.
 */
export const fixedSuites: readonly Suite[] = [
  { name: 'check', command: 'npm run check' },
  { name: 'generated', command: 'npm run generate -- --check' },
  { name: 'test', command: 'npm test', exhaustive: 'npm test -- --exhaustive' },
  { name: 'start', command: 'npm start -- --rate 50 --duration 10s' },
  ...longSuites.filter(({ name }) => name === 'audit'),
  { name: 'seeds-short', command: 'npm run sim -- --seeds 200' },
  { name: 'reshard-seeds-short', command: 'npm run sim -- --reshard --seeds 40 --first 21' },
  { name: 'reconfigure-seeds-short', command: 'npm run sim -- --reconfigure --seeds 32' },
  { name: 'infra-mocks', command: 'npm run test:infra' },
  { name: 'cli-short', command: `npm test -- ${CLI_SHORT.join(' ')}` },
  { name: 'chains-short', command: 'npm test -- verification/e2e/test/chains/short.test.ts' },
  { name: 'api-server', command: 'npm run e2e -- api-server --kubernetes oldest' },
  { name: 'pods-short', command: 'npm run e2e -- pods --short --install --kubernetes oldest' },
]

/** The seed chooses the same kills and lost events each time. */
const CONTROL_PLANE = 'env SHARDNET_SEED=7 npm run e2e -- control-plane'

/** Long runs of the simulator take other numbers each day, and so find more over time. */
function ofToday(count: number): string {
  return `${count} --first ${Math.floor(Date.now() / 86_400_000) * count}`
}

/** What runs by name, with `--all`, and every night. CONTRIBUTING.md has a table of them. */
export const slowSuites: readonly Suite[] = [
  ...longSuites.filter(({ name }) => name !== 'audit'),
  {
    name: 'seeds',
    command: 'npm run sim -- --seeds 2000',
    exhaustive: `npm run sim -- --seeds ${ofToday(50_000)}`,
  },
  {
    name: 'reshard-seeds',
    command: 'npm run sim -- --reshard --seeds 2000',
    exhaustive: `npm run sim -- --reshard --seeds ${ofToday(20_000)}`,
  },
  {
    name: 'reconfigure-seeds',
    command: 'npm run sim -- --reconfigure --seeds 2000',
    exhaustive: `npm run sim -- --reconfigure --seeds ${ofToday(10_000)}`,
  },
  {
    name: 'twins',
    command: 'npm run sim -- --twins 20000',
    exhaustive: `npm run sim -- --twins ${ofToday(250_000)}`,
  },
  {
    name: 'mutants',
    command: 'npm run sim -- --mutants --quick --within 300',
    exhaustive: 'npm run sim -- --mutants',
  },
  { name: 'proof', command: 'npm run prove -- --install' },
  { name: 'kernel', command: 'native/check.sh --install' },
  { name: 'chaos', command: 'npm run chaos -- --seed 1 --for 1m' },
  {
    name: 'epochs',
    command: 'npm run chaos -- --scenario epochs --seed 1 --rate 40',
    exhaustive: 'npm run chaos -- --scenario epochs --epochs 200',
  },
  {
    name: 'moves',
    command: 'npm run chaos -- --scenario moves --seed 1 --rate 40',
    exhaustive: 'npm run chaos -- --scenario moves',
  },
  {
    name: 'deals',
    command: 'npm run chaos -- --scenario deals --seed 1 --rate 40',
    exhaustive: 'npm run chaos -- --scenario deals',
  },
  { name: 'hostile-clients', command: 'npm run chaos -- --scenario hostile-clients' },
  {
    name: 'hostile-member',
    command: 'npm run chaos -- --scenario hostile-member',
    exhaustive: 'npm run chaos -- --scenario hostile-member --for 630s',
  },
  {
    name: 'slow-links',
    command: 'npm run chaos -- --scenario slow-links --seed 1',
    exhaustive: 'npm run chaos -- --scenario slow-links --for 10m',
  },
  { name: 'live-page', command: 'npm run e2e -- live-page --install' },
  { name: 'packages', command: 'npm run e2e -- packages --install' },
  { name: 'pods', command: 'npm run e2e -- pods --install' },
  { name: 'pods-reshard', command: 'npm run e2e -- pods-reshard --install' },
  { name: 'pods-membership', command: 'npm run e2e -- pods-membership --install' },
  { name: 'pods-release', command: 'npm run e2e -- pods-release --install' },
  { name: 'pods-outages', command: 'npm run e2e -- pods-outages --install' },
  { name: 'pods-chain', command: 'npm run e2e -- pods-chain --install' },
  { name: 'pods-newest', command: 'npm run e2e -- pods --install --kubernetes newest' },
  {
    name: 'control-plane',
    command: `${CONTROL_PLANE} --cases 20`,
    exhaustive: `${CONTROL_PLANE} --exhaustive`,
  },
  { name: 'api-server-newest', command: 'npm run e2e -- api-server --kubernetes newest' },
  { name: 'control-plane-newest', command: `${CONTROL_PLANE} --cases 20 --kubernetes newest` },
  { name: 'scale', command: 'npm run bench -- --operator --check' },
  { name: 'monitoring', command: 'npm run e2e -- monitoring --install' },
  { name: 'infra-engine', command: 'npm run e2e -- infra-engine --install' },
  { name: 'clouds', command: 'npm run e2e -- clouds --install' },
  { name: 'release', command: 'npm run e2e -- release --install' },
  { name: 'dockerfile', command: 'npm run e2e -- dockerfile --install' },
  { name: 'workflows', command: '.ci/lint' },
]
