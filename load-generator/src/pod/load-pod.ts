import { z } from 'zod'
import { ChainSpec } from '../workload/profiles/chain-spec.ts'
import { ArrivalsSpec } from '../workload/arrivals/arrivals.ts'
import { CriteriaSpec } from '../analysis/criteria.ts'
import { SearchSpec } from '../search/search-spec.ts'
import { GENERATORS_MAX } from '../workload/share.ts'
import { WorkloadSpec } from '../workload/workload.ts'

/**
 * The port on which a generator pod serves `GET /started`, and takes requests from the operator and
 * from the other generators.
 */
export const LOAD_PORT = 8_080
/** The port of a load generator pod's `GET /metrics`. */
export const LOAD_METRICS_PORT = 9_100
/** The folder in a generator pod with the gzipped genesis, in parts `genesis-0`, `genesis-1`, … */
export const GENESIS_FOLDER = '/etc/shardnet/genesis'
/** The folder in a generator pod at which the ConfigMap with the workload's files is mounted. */
export const WORKLOAD_FOLDER = '/etc/shardnet/workload'
/** The mount of the validators' address book; absent when the testnet has a single cluster. */
export const BOOK_FOLDER = '/etc/shardnet/validators'

/** The environment variables that pass the Secrets of `spec.chain` to a pod, by field name. */
export const CHAIN_VARIABLES = {
  funder: 'SHARDNET_FUNDER',
  endpointsFrom: 'SHARDNET_ENDPOINTS',
} as const

/** The exit codes of a load generator's pod. */
export const loadExitCode = {
  ok: 0,
  failed: 1,
  badInput: 2,
  platform: 3,
  /** The exit code of an aborted run: another generator pod exited, or this one was stopped. */
  aborted: 4,
} as const

/** The configuration of a load generator's pod, in the variable `SHARDNET_LOAD`. */
export const LoadPod = z
  .strictObject({
    run: z.string().max(64).describe('Distinguishes this run from others.'),
    generators: z.int().min(1).max(GENERATORS_MAX).describe('Pods that share the load.'),
    coordinator: z.string().max(253).describe('Host and port of the first of them.'),
    testnet: z.string().max(63).describe('Name of the testnet, for the report.'),
    genesisParts: z.int().min(0).max(64).describe('Files that the genesis lies in.'),
    httpHost: z
      .string()
      .max(253)
      .describe('Host and port of a validator, with {shard} and {validator} in it.'),
    rpcNodeUrl: z.string().max(253).describe('URL of the testnet’s RPC node.'),
    chain: ChainSpec.extend({ endpoints: z.array(z.string()) })
      .optional()
      .describe('Loaded in place of a testnet, so there is no genesis and no host.'),
    workload: WorkloadSpec,
    arrivals: ArrivalsSpec,
    criteria: CriteriaSpec,
    entries: z.int().min(1).optional(),
    search: SearchSpec.optional(),
  })
  .readonly()
export type LoadPod = z.infer<typeof LoadPod>
