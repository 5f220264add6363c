import { durationMs, resolveArrivals, scheduleMs } from '@shardnet/load-generator/schema'
import { createHash } from 'node:crypto'
import type { Fault } from '../api/fault.ts'
import { API_VERSION } from '../api/schema/field.ts'
import type { LoadTest } from '../api/load-test.ts'
import { type BuildContext, buildMetadata } from './build-context.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { LABEL } from './labels.ts'

const NAME_CHARACTERS_MAX = 32
const HASH_CHARACTERS = 6

/** The `faults` of a LoadTest as ordinary Fault objects, which it owns. */
export function buildLoadTestFaults(
  { metadata: { name }, spec: { testnet, faults } }: LoadTest,
  context: BuildContext,
): readonly KubernetesObject[] {
  const labels = { [LABEL.loadTest]: name, [LABEL.testnet]: testnet }
  return faults.map((fault, index): Fault & KubernetesObject => ({
    apiVersion: API_VERSION,
    kind: 'Fault',
    metadata: buildMetadata(faultName(name, index), labels, context),
    spec: { testnet, ...fault },
  }))
}

/** Shortens the faults that would outlast a load, after which a program has to recover. Pure. */
export function endFaultsWithLoad(loadTest: LoadTest): LoadTest {
  const loadMs = scheduleMs(resolveArrivals(loadTest.spec.arrivals))
  const faults = loadTest.spec.faults.map((fault) => {
    const restSeconds = Math.ceil((loadMs - durationMs(fault.at ?? '0s')) / 1_000) + 1
    const isLonger = durationMs(fault.for ?? '0s') > 1_000 * restSeconds
    return isLonger ? { ...fault, for: `${restSeconds}s` } : fault
  })
  return { ...loadTest, spec: { ...loadTest.spec, faults } }
}

/**
 * Returns the name of a load test's Fault. A long load test name is cut and given a hash, since
 * another one may have the same prefix.
 */
export function faultName(loadTest: string, index: number): string {
  const end = `-fault-${index}`
  const available = NAME_CHARACTERS_MAX - end.length
  if (loadTest.length <= available) return `${loadTest}${end}`
  const hash = createHash('sha256').update(loadTest).digest('hex').slice(0, HASH_CHARACTERS)
  return `${loadTest.slice(0, available - HASH_CHARACTERS - 1)}-${hash}${end}`
}
