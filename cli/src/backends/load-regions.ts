import type { LoadResult, RunOptions } from '@shardnet/load-generator'
import { type LoadTest, oneWayMs, regionOf } from '@shardnet/operator/api'
import type { TestnetStatus } from '@shardnet/operator/local'
import { must } from '@shardnet/protocol/primitives'
import { refuse } from '../process/input-error.ts'
import { regionProblems } from '../arguments/load-input.ts'
import { localPlace } from '../process/place.ts'

/** The run options and result fields of emulated regions. Both are empty without regions. */
export interface LoadRegions {
  readonly options: Pick<RunOptions, 'openStream'>
  readonly result: Pick<LoadResult, 'regions'>
}

/**
 * Sets up the delays between the load generator's region and each validator, and measures the round
 * trips between the validators.
 * @param status null for a testnet that is known only by its addresses.
 * @throws {InputError} when the testnet lacks the LoadTest's region.
 */
export async function prepareRegions(
  status: TestnetStatus | null,
  loadTest: LoadTest,
): Promise<LoadRegions> {
  refuse(regionProblems(loadTest, status?.regions?.names))
  if (status?.regions === undefined) return { options: {}, result: {} }
  const { delayedStreams } = await import('@shardnet/load-generator')
  const { openWebSocketStream } = await import('@shardnet/node/follow')
  const { pingRegions } = await import('@shardnet/operator/local')
  const { regions, validators } = status
  const generator = loadTest.spec.region ?? must(regions.names[0], 'there is a region')
  const own = regions.names.indexOf(generator)
  const openStream = delayedStreams(openWebSocketStream, (target) =>
    oneWayMs(regions, own, regionOf(regions, target)),
  )
  const members = regions.names.map((name, index) => {
    return { name, validators: validators.filter((id) => regionOf(regions, id) === index).length }
  })
  const pairs = [...(await pingRegions(localPlace(), status, regions))]
  return {
    options: { openStream },
    result: { regions: { source: regions.source, generator, members, pairs } },
  }
}
