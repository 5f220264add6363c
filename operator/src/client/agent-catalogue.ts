import { catalogue, type MetricCatalogue } from '@shardnet/node/metrics'

/** The metrics that only the agent of a program exports. */
export const agentCatalogue = {
  starts: {
    kind: 'counter',
    name: 'shardnet_program_starts_total',
    help: 'Times that the script `start` was started in this pod.',
  },
  idle: {
    kind: 'gauge',
    name: 'shardnet_program_idle',
    help: '1 while the node is ready on a chain that need not make blocks without transactions.',
  },
  agentCpuSeconds: {
    kind: 'counter',
    name: 'shardnet_program_agent_cpu_seconds_total',
    help: 'Processor time of the agent, which relays the traffic between the validators.',
  },
} as const satisfies MetricCatalogue

const { height, voting, results, cpuSeconds, residentBytes, startTimeSeconds } = catalogue
const { bytesSent, linkRules, logUsed, logBudget } = catalogue

/** The metrics of a validator that an agent exports for its program. */
export const sharedCatalogue = {
  height,
  voting,
  results: { ...results, labels: { result: ['OK'] } },
  cpuSeconds: { ...cpuSeconds, labels: { mode: ['user'] } },
  residentBytes,
  startTimeSeconds,
  bytesSent: { ...bytesSent, labels: { purpose: ['consensus'] } },
  linkRules,
  logUsed,
  logBudget,
} as const satisfies MetricCatalogue
