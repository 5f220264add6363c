import { ConfigError } from '@shardnet/node/config'
import { existsSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { PACKED_LOAD_KEY, unpackLoad } from '../workload/packed-load.ts'
import {
  type PlannedLoad,
  plannedLoadOf,
  problemsOfWorkload,
  type WorkloadPlace,
} from '../workload/planned-load.ts'
import { WorkloadError } from '../common/workload-error.ts'
import { type LoadPod, WORKLOAD_FOLDER } from './load-pod.ts'

/**
 * Reads a generator pod's workload and arrivals. The workload's files, or their packed form, come
 * from the mounted ConfigMap.
 * @throws {ConfigError} when a file is missing or invalid, or does not fit the testnet.
 */
export function mountedLoad(
  pod: Pick<LoadPod, 'workload' | 'arrivals'>,
  space: WorkloadPlace,
  folder = WORKLOAD_FOLDER,
): PlannedLoad {
  try {
    const load = existsSync(join(folder, PACKED_LOAD_KEY))
      ? unpackLoad(pod, readKey(folder, PACKED_LOAD_KEY))
      : plannedLoadOf(pod, (file) => [readKey(folder, file)])
    const problems = problemsOfWorkload(load.workload, space)
    if (problems.length > 0) throw new WorkloadError(problems)
    return load
  } catch (error) {
    throw error instanceof WorkloadError ? new ConfigError('workload', error.problems) : error
  }
}

function readKey(folder: string, file: string): Uint8Array {
  try {
    // The keys of a ConfigMap are plain file names, without folders.
    return readFileSync(join(folder, basename(file)))
  } catch {
    const expected = 'a key of the ConfigMap that spec.workloadConfigMap names'
    throw new WorkloadError([{ path: 'spec.workload', expected, got: file }])
  }
}
