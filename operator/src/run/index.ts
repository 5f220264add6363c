/**
 * The operator as a program, and what its clients ask a cluster for. It loads the client of
 * Kubernetes: import it when it is needed.
 */
export { createLoadTest, deleteLoadTest, followLoadTest } from './cluster-load.ts'
export { joinCluster } from './join-cluster.ts'
export { replacePods } from './replace-pod.ts'
export { startOperator } from './start-operator.ts'
export { findResult, listResults, readResult, removeResult } from './stored-results.ts'
export { UserCluster } from './user-cluster.ts'
export { operatorConfig } from '../operator-config.ts'
