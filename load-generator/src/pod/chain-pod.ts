import { basename, join } from 'node:path'
import type { LoadFigures } from '../result/result.ts'
import {
  parseEndpointList,
  ChainInputError,
  type ChainSpec,
} from '../workload/profiles/chain-spec.ts'
import { CHAIN_VARIABLES, WORKLOAD_FOLDER } from './load-pod.ts'
import { type PodRun, sendChainLoad } from './run-pod.ts'

/**
 * Runs a pod's part of a load on `spec.chain`; the first pod gets the figures of all.
 * @throws as `runChainLoad`, with the paths of a LoadTest.
 */
export async function runChainPod(
  run: PodRun,
  { endpoints, ...spec }: ChainSpec & { readonly endpoints: readonly string[] },
): Promise<LoadFigures | null> {
  const secret = parseEndpointList(process.env[CHAIN_VARIABLES.endpointsFrom])
  const inputs = {
    endpoints: [...endpoints, ...secret.endpoints],
    headers: secret.headers,
    funder: process.env[CHAIN_VARIABLES.funder],
    driverFile: join(WORKLOAD_FOLDER, basename(spec.kind)),
  }
  try {
    const result = await sendChainLoad(run, spec, inputs)
    return result && { ...result, name: run.pod.testnet }
  } catch (error) {
    if (!(error instanceof ChainInputError)) throw error
    const toSpecPath = (path: string) =>
      path === 'duration'
        ? 'spec.arrivals.schedule'
        : `spec.chain.${path === 'header' ? 'endpointsFrom' : path}`
    throw new ChainInputError(
      error.problems.map((each) => ({ ...each, path: toSpecPath(each.path) })),
    )
  }
}
