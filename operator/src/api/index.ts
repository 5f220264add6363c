export { Cluster } from './cluster.ts'
export { checkDocument, checkEditedTestnet, type Document, hasProblems } from './document.ts'
export { buildEvmParameters, fundsTestAccount, TEST_ACCOUNT, TEST_MNEMONIC } from './evm.ts'
export { API_VERSION } from './schema/field.ts'
export { Fault, FaultPlan } from './fault.ts'
export { formatFault } from './fault-text.ts'
export { buildJsonSchema } from './json-schema.ts'
export { parseYamlValue } from './read-yaml.ts'
export { kubectlTags } from './schema/kubectl-yaml.ts'
export { LOAD_FAULTS_MAX, LoadTest } from './load-test.ts'
export {
  DocumentError,
  type DocumentProblem,
  type FindKeptTestnet,
  parseDocuments,
  formatDocumentProblem,
  type Sourced,
} from './parse-documents.ts'
export { PodFields } from './pod.ts'
export { computeProgramPorts, type Program } from './program.ts'
export { quantityToNumber, quantityBytes } from './schema/quantity.ts'
export {
  oneWayMs,
  regionOf,
  buildResultRegions,
  type Regions,
  regionsForClusters,
  resolveRegions,
  resolveTimeouts,
} from './regions.ts'
export {
  DEFAULT_NAME,
  defaultLoadTest,
  defaultTestnet,
  parseFaults,
  parseLoadTest,
  parseRunDocuments,
  type RunDocuments,
} from './run-documents.ts'
export { suggestSimilarNames } from './round-trip-table.ts'
export { Shard } from './shard.ts'
export { Testnet } from './testnet.ts'
export type { BrokenLink, ShardRow, ShardStatus, TestnetStatus } from './testnet-status.ts'
export { formatSetFlag } from './schema/problem.ts'
