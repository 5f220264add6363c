import { basename, join } from 'node:path'
import { runChainLoadShare } from '../runs/chain-load.ts'
import type { ChainLoadOptions } from '../runs/session.ts'
import {
  parseEndpointList,
  ChainInputError,
  type ChainSpec,
} from '../workload/profiles/chain-spec.ts'
import type { GeneratorTeam } from '../runs/team.ts'
import { resolveCriteria } from '../analysis/criteria.ts'
import type { LoadFigures } from '../result/result.ts'
import { listSearchDefaults, resolveSearchRequest } from '../search/search-spec.ts'
import { resolveArrivals } from '../workload/arrivals/arrivals.ts'
import { CHAIN_VARIABLES, type LoadPod, WORKLOAD_FOLDER } from './load-pod.ts'

/**
 * Runs a pod's part of a load on another chain; the first pod gets the figures of all.
 * @throws as `runChainLoad`, with the paths of a LoadTest.
 */
export async function runChainPod(
  { testnet: name, workload, arrivals, criteria, search }: LoadPod,
  { endpoints, ...spec }: ChainSpec & { readonly endpoints: readonly string[] },
  team: GeneratorTeam,
  host: Pick<ChainLoadOptions, 'signal' | 'onProgress' | 'onTrial' | 'beforeStart' | 'facts'>,
): Promise<LoadFigures | null> {
  const secret = parseEndpointList(process.env[CHAIN_VARIABLES.endpointsFrom])
  const options: ChainLoadOptions = {
    ...host,
    spec,
    inputs: {
      endpoints: [...endpoints, ...secret.endpoints],
      headers: secret.headers,
      funder: process.env[CHAIN_VARIABLES.funder],
      driverFile: join(WORKLOAD_FOLDER, basename(spec.kind)),
    },
    say: (text) => void process.stdout.write(`${text}\n`),
    seed: workload.seed,
    arrivals: resolveArrivals(arrivals),
    criteria: resolveCriteria(criteria),
    search: search
      ? { ...resolveSearchRequest(search), defaults: listSearchDefaults(search) }
      : null,
    command: 'LoadTest',
  }
  try {
    const result = await runChainLoadShare(options, team)
    return result && { ...result, name }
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
