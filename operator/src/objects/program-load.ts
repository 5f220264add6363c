/** What the pods of a load on `spec.program` have in place of those on shardnet's validators. */
import type { V1PodSpec } from '@kubernetes/client-node'
import { durationMs } from '@shardnet/load-generator/schema'
import { dirname } from 'node:path'
import type { LoadTest } from '../api/load-test.ts'
import { CATCH_UP, type Program } from '../api/program.ts'
import {
  PROGRAM_KEY_FILE,
  PROGRAM_LOAD_VARIABLE,
  type ProgramLoad,
} from '../plan/loads/program-load.ts'
import type { Wire } from '../api/schema/wire.ts'
import type { NetworkPlan } from '../plan/network/network-plan.ts'
import { READ_BY_GROUP } from './genesis-volume.ts'
import { IMAGE_PROGRAMS } from './image-programs.ts'
import { faultName } from './load-faults.ts'
import { validatorHostPattern } from './names.ts'

/** The seconds for the script `check`, for stopping the validators, and for reading their logs. */
const ENDING_SECONDS = 600

/** The seconds that a run of a program may take beyond those of any load. */
export function countProgramSeconds({ catchUp = CATCH_UP }: Program): number {
  // For the first block, for the recovery, and for the restart after it.
  return Math.ceil((3 * durationMs(catchUp)) / 1_000) + ENDING_SECONDS
}

/**
 * Turns a generator's pod into one that loads a program through its agents.
 * @param loaded has in `secretName` the Secret with the key of their tunnels.
 */
export function toProgramLoadPod(
  pod: Wire<V1PodSpec>,
  { metadata, spec }: LoadTest,
  loaded: { network: NetworkPlan; program: Program; secretName: string },
): Wire<V1PodSpec> {
  const { network, secretName } = loaded
  const { setup: _setup, start: _start, ...program } = loaded.program
  const load: ProgramLoad = {
    program,
    generation: network.generation,
    validators: network.validatorsPerShard,
    peerHost: validatorHostPattern(network),
    partitions: spec.faults.flatMap(({ action, selector }, index) => {
      const targets = new Set(selector.validators).size || 1
      return action === 'partition' ? { index, name: faultName(metadata.name, index), targets } : []
    }),
  }
  // Kubernetes would expand `$(NAME)` and `$$` in a script.
  const value = JSON.stringify(load).replaceAll('$', String.raw`\u0024`)
  const isKept = ({ name }: { readonly name: string }) => name !== 'genesis'
  const keys = { name: 'keys', mountPath: dirname(PROGRAM_KEY_FILE), readOnly: true }
  return {
    ...pod,
    containers: pod.containers.map(({ env = [], volumeMounts = [], ...container }) => ({
      ...container,
      args: IMAGE_PROGRAMS.programLoad,
      env: [...env, { name: PROGRAM_LOAD_VARIABLE, value }],
      volumeMounts: [...volumeMounts.filter(isKept), keys],
    })),
    volumes: [
      ...(pod.volumes ?? []).filter(isKept),
      { name: 'keys', secret: { secretName, defaultMode: READ_BY_GROUP } },
    ],
  }
}
