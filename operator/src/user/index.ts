/**
 * The command's client of a cluster, which acts with the user's own credentials
 * (`user-cluster.ts`). Import it lazily, since it loads the Kubernetes client.
 *
 * `served-testnet.ts` reads and edits a Testnet, `cluster-load.ts` and `packed-load-test.ts` create
 * and follow LoadTests, and `stored-results.ts` reads their results. `join-cluster.ts` registers a
 * member, `replace-pod.ts` has a validator's disk and keys replaced, and `dump-cluster.ts` saves
 * evidence. `operator-search.ts` explains why no operator has seen an object. `rights.ts` asks
 * for the user's rights before a load, and `scheduled-load.ts` is the work of a CronJob's pod.
 */

export {
  createWithGeneratedName,
  createLoadTest,
  deleteLoadTest,
  deleteTestnet,
  followLoadTest,
  keepTestnetSuspended,
  listTestnetNames,
} from './cluster-load.ts'
export { createPackedLoadTest } from './packed-load-test.ts'
export { dumpCluster, type DumpTarget } from './dump-cluster.ts'
export {
  deleteFault,
  editTestnet,
  findTestnet,
  listFaults,
  listOtherClusters,
  listShards,
  createPodLogReader,
  readTestnet,
  type ServedFault,
  type ServedShard,
  type ServedTestnet,
  listValidatorPods,
} from './served-testnet.ts'
export { requireRights, RUN_RIGHTS } from './rights.ts'
export { joinCluster } from './join-cluster.ts'
export { profileValidatorPod } from './profile-pod.ts'
export { replaceValidatorDisks } from './replace-pod.ts'
export { findStoredLoadResult, listResults, readResult, removeResult } from './stored-results.ts'
export { ClusterError, UserCluster } from './user-cluster.ts'
