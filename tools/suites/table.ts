import { availableParallelism } from 'node:os'
import type { CommandStep, Need, Step, TestStep } from './step.ts'

const CORES = availableParallelism()

/** The folder of the tests that need programs beyond Node. */
export const E2E_FOLDER = 'verification/e2e/suites'

function e2e(folder: string, ...needs: readonly Need[]): TestStep {
  return { files: [`${E2E_FOLDER}/${folder}`], needs }
}

function onPods(folder: string, ...needs: readonly Need[]): TestStep {
  return e2e(folder, 'kubernetes', 'real-nodes', ...needs)
}

/** The exhaustive form takes other seeds each day, and so finds more over time. */
function simulation(flags: string, count: number, exhaustiveCount: number): CommandStep {
  // The day wraps, because seeds above 4,000,000,000 stand for worlds that reconfigure.
  const first = 1 + (Math.floor(Date.now() / 86_400_000) % 10_000) * exhaustiveCount
  return {
    command: `npm run sim -- ${flags} ${count}`,
    exhaustive: `npm run sim -- ${flags} ${exhaustiveCount} --first ${first}`,
  }
}

function chaos(scenario: string, flags: string, exhaustiveFlags: string): CommandStep {
  const command = `npm run chaos -- --scenario ${scenario}`
  return {
    command: `${command} ${flags}`.trim(),
    exhaustive: `${command} ${exhaustiveFlags}`.trim(),
  }
}

/**
 * Every suite with its steps, in the order in which they run. `npm test` runs the test files that
 * no step names. The steps with a `short` form are the fixed list, which compiles nothing and has
 * to end within 30 minutes on a new machine with two slow cores.
 */
export const suites: Readonly<Record<string, Readonly<Record<string, Step>>>> = {
  check: {
    code: { command: 'npm run check', short: {} },
    generated: { command: 'npm run generate -- --check', short: {} },
  },
  test: {
    quick: { command: 'npm test', exhaustive: 'npm test -- --exhaustive', short: {} },
    // These mostly wait for timers and threads, so more run at once than there are cores.
    slow: {
      files: [
        'operator/test/hub',
        'operator/test/member',
        'load-generator/test/chain',
        'model/test/workloads.test.ts',
        'tools/test/image*.test.ts',
      ],
      atOnce: CORES + 1,
      isBatched: true,
      short: {},
    },
    // Each of these files takes seconds: many random cases, simulated runs, or killed processes.
    heavy: {
      files: [
        'protocol/test/consensus/{agreement,bundle-floods,epochs,loss,lost-bytes}.test.ts',
        'protocol/test/consensus/{member,ping,restored-folder,slow-member,timeouts}.test.ts',
        'protocol/test/ledger/{cells,deals.property,drain}.test.ts',
        'protocol/test/crossshard/{accumulator,exchange}.property.test.ts',
        'protocol/test/snapshot/{file,join}.test.ts',
        'client/test/page.test.ts',
        'node/test/batches/{admission-queue,signature-check}.test.ts',
        'node/test/config/certificate-bytes.test.ts',
        'node/test/consensus/pace.test.ts',
        'node/test/log/{crash,folder-lock,kill}.test.ts',
        'node/test/network/{finder,replaced-key,watch-uplink}.test.ts',
        'node/test/rpc/{data-export,hostile-clients,leaving-clients,moved-server}.test.ts',
        'node/test/rpc/{parsing-turns,request-memory,subscriptions}.test.ts',
        'node/test/signatures/{signature-pool,zip-215}.test.ts',
        'node/test/state-store/{evm-history,state-store}.test.ts',
        'audit/test/{allowances,generations,log-reader,outcome,pruned-history}.test.ts',
        'audit/test/{reconfiguration,running,running-pieces}.test.ts',
        'load-generator/test/known-chains',
        'load-generator/test/{deals.e2e,flow-control,moves.e2e,mounted-load,placement}.test.ts',
        'load-generator/test/{engine,report,stages,verdict-runs}.test.ts',
        'rpc-node/test/evm-{follower,history,service,waker}.test.ts',
        'operator/test/plan/{budget-lending,resharding}.property.test.ts',
        'operator/test/plan/{outages,same-plan,tolerance}.test.ts',
        'operator/test/program/{program-upgrades,relay}.test.ts',
        'operator/test/run/upgrade.test.ts',
        'cli/test/quick/{benchmarks,config-print,latency-summary,sweep-output}.test.ts',
        'tools/test/ci-run.test.ts',
      ],
      atOnce: CORES,
      isBatched: true,
      short: {},
    },
    start: { command: 'npm start -- --rate 50 --duration 10s', short: {} },
  },
  audit: {
    tests: {
      files: ['audit/test/*-corruption.test.ts', 'audit/test/*.property.test.ts'],
      atOnce: CORES,
      short: {},
    },
  },
  simulator: {
    tests: {
      files: [
        'verification/simulator/test',
        'model/test/documents.test.ts',
        'model/test/slow',
        'verification/bench/test/calibration.test.ts',
      ],
      atOnce: CORES,
    },
    seeds: {
      ...simulation('--seeds', 2_000, 50_000),
      short: { command: 'npm run sim -- --seeds 40' },
    },
    reshard: {
      ...simulation('--reshard --seeds', 2_000, 20_000),
      short: { command: 'npm run sim -- --reshard --seeds 12 --first 21' },
    },
    reconfigure: {
      ...simulation('--reconfigure --seeds', 2_000, 10_000),
      short: { command: 'npm run sim -- --reconfigure --seeds 8' },
    },
    contracts: {
      ...simulation('--contracts --seeds', 500, 10_000),
      short: { command: 'npm run sim -- --contracts --seeds 8' },
    },
    'contracts-reshard': simulation('--contracts --reshard --seeds', 250, 5_000),
    'contracts-reconfigure': simulation('--contracts --reconfigure --seeds', 250, 5_000),
    'rpc-node': {
      ...simulation('--rpc-node --seeds', 500, 10_000),
      short: { command: 'npm run sim -- --rpc-node --seeds 8' },
    },
    twins: simulation('--twins', 20_000, 250_000),
  },
  mutants: {
    bugs: {
      command: 'npm run sim -- --mutants --quick --within 300',
      exhaustive: 'npm run sim -- --mutants',
    },
  },
  proof: { coq: { command: 'npm run prove -- --install' } },
  native: {
    kernel: { command: 'native/check.sh --install' },
    signatures: { files: ['node/test/signatures/differential.test.ts'] },
    'wrong-lanes': { files: ['node/test/signatures/wrong-lanes.test.ts'] },
  },
  evm: {
    schemas: {
      files: ['rpc-node/test/eth-schemas.test.ts'],
      dataVariable: 'SHARDNET_EXECUTION_APIS',
    },
    meter: { files: ['node/test/evm/slow/meter.test.ts'] },
    'state-tests': {
      files: ['node/test/evm/slow/state-tests.test.ts'],
      dataVariable: 'SHARDNET_STATE_TESTS',
    },
    'random-programs': { files: ['verification/e2e/test/evm/random-programs.test.ts'] },
    'gateway-attacks': { files: ['node/test/evm/slow/gateway-attacks.test.ts'] },
    'audited-calls': { files: ['audit/test/slow/calls.test.ts'] },
    'two-engines': { files: ['audit/test/slow/two-engines.test.ts'] },
    applications: {
      files: [
        'load-generator/test/applications/slow',
        'verification/e2e/test/evm/applications-anvil.test.ts',
      ],
    },
    'applications-chaos': { files: ['verification/e2e/test/evm/applications-chaos.test.ts'] },
    clients: { files: ['verification/e2e/test/evm/clients.test.ts'] },
    forge: { files: ['verification/e2e/test/evm/forge.test.ts'] },
    'how-to': { files: ['verification/e2e/test/evm/how-to.test.ts'], needs: ['chromium'] },
  },
  node: {
    processes: {
      files: [
        'node/test/process',
        'operator/test/local',
        'operator/test/run/program.test.ts',
        'audit/test/running-copies.test.ts',
      ],
    },
    client: { files: ['node/test/client/testnet'], atOnce: CORES },
    transport: { files: ['node/test/network/slow-links.test.ts'] },
    page: e2e('page', 'chromium'),
  },
  chaos: {
    faults: { command: 'npm run chaos -- --seed 1 --for 1m' },
    epochs: chaos('epochs', '--seed 1 --rate 40', '--epochs 200'),
    moves: chaos('moves', '--seed 1 --rate 40', ''),
    deals: chaos('deals', '--seed 1 --rate 40', ''),
    'hostile-clients': chaos('hostile-clients', '', ''),
    flood: { files: ['verification/chaos/test/slow'] },
    'hostile-member': chaos('hostile-member', '', '--for 630s'),
    'hostile-contracts': chaos('hostile-contracts', '', ''),
    'slow-links': chaos('slow-links', '--seed 1', '--for 10m'),
  },
  infra: {
    mocks: { command: 'npm run test:infra', short: {} },
    engine: e2e('infra-engine', 'kubernetes', 'fake-nodes', 'pulumi'),
    makers: e2e('infra-makers', 'pulumi', 'cloud-tools'),
    component: onPods('infra-component', 'pulumi'),
    local: onPods('infra-local', 'pulumi', 'prometheus', 'grafana', 'chromium'),
    clouds: onPods('clouds', 'pulumi', 'prometheus'),
  },
  cli: {
    commands: {
      files: ['cli/test/*.test.ts', 'verification/bench/test/command.test.ts'],
      short: {
        files: ['launch', 'npx', 'testnet'].map((name) => `cli/test/${name}.test.ts`),
      },
    },
    tutorial: { files: ['verification/e2e/test/tutorial.test.ts'] },
    soak: { files: ['cli/test/soak'] },
  },
  corpus: {
    archives: { files: ['verification/e2e/test/corpus.test.ts'], short: {} },
    'mixed-shard': e2e('mixed-shard', 'kubernetes'),
  },
  membership: {
    reshard: { files: ['cli/test/reshard'] },
    'full-window': { files: ['audit/test/slow/full-window.test.ts'] },
    reconfigure: { files: ['cli/test/reconfigure'] },
  },
  loads: {
    testnets: {
      files: [
        'load-generator/test/run-load.e2e.test.ts',
        'load-generator/test/sight.e2e.test.ts',
        'load-generator/test/addresses.e2e.test.ts',
        'load-generator/test/resharding',
        'load-generator/test/share',
      ],
    },
    verdicts: {
      files: ['load-generator/test/search', 'load-generator/test/analysis'],
      atOnce: CORES,
    },
    report: e2e('report', 'chromium'),
    'slow-part': { files: ['cli/test/slow-part'] },
  },
  chains: {
    tests: {
      files: ['verification/e2e/test/chains'],
      short: { files: ['verification/e2e/test/chains/short.test.ts'] },
    },
  },
  'api-server': {
    tests: {
      ...e2e('api-server', 'kubernetes'),
      shared: 'api-server',
      // Tests wait for their cluster most of the time, so two cores carry several files.
      atOnce: 4,
      alsoOnNewest: true,
      short: {},
    },
    gitops: { files: ['operator/test/gitops'], needs: ['lua'], short: {} },
  },
  'control-plane': {
    operator: {
      ...e2e('control-plane', 'kubernetes', 'fake-nodes'),
      shared: 'fake-nodes',
      atOnce: 5,
      // The seed chooses the same kills and lost events each time.
      variables: { SHARDNET_SEED: '7', SHARDNET_CASES: '20' },
      alsoOnNewest: true,
    },
    scale: { command: 'npm run bench -- --operator --check' },
  },
  pods: {
    testnet: {
      ...onPods('pods'),
      shared: 'real-nodes',
      atOnce: 2,
      alsoOnNewest: true,
      short: { files: [`${E2E_FOLDER}/pods/testnet.test.ts`], variables: { SHARDNET_SHORT: '1' } },
    },
    reshard: onPods('pods-reshard', 'chromium'),
    contracts: onPods('pods-contracts'),
    membership: onPods('pods-membership'),
    release: onPods('pods-release'),
    restore: onPods('pods-restore'),
    outages: onPods('pods-outages', 'prometheus', 'grafana'),
    nightly: onPods('pods-nightly', 'prometheus', 'grafana', 'chromium'),
    governed: onPods('pods-governed'),
    starved: onPods('pods-starved'),
    chain: onPods('pods-chain'),
    program: {
      ...onPods('pods-program'),
      short: {
        files: [`${E2E_FOLDER}/pods-program/program.test.ts`],
        variables: { SHARDNET_SHORT: '1' },
      },
    },
  },
  monitoring: {
    tests: e2e('monitoring', 'kubernetes', 'fake-nodes', 'prometheus', 'grafana', 'alertmanager'),
  },
  release: {
    files: { ...e2e('release', 'kubernetes', 'release-tools'), shared: 'release', atOnce: 2 },
    packages: {
      ...e2e('packages', 'kubernetes', 'prometheus', 'chromium'),
      shared: 'packages',
    },
    dockerfile: e2e('dockerfile', 'buildah'),
    workflows: { command: '.ci/lint' },
  },
}
