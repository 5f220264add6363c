import type { LoadTest } from '@shardnet/operator/api'
import {
  createLoadTest as createWithoutFiles,
  createPackedLoadTest,
  deleteLoadTest,
  followLoadTest,
  readResult,
  UserCluster,
} from '@shardnet/operator/run'
import { clusterChoiceOf } from '../arguments/cluster-flags.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { flagProblem, InputError } from '../process/input-error.ts'
import { packedInputOf } from '../arguments/load-input.ts'
import { textStream } from '../arguments/output.ts'
import { openRunView } from '../view/run-view.ts'
import { present, type ReportFlags } from './cluster-report.ts'
import { isInterruption, watchInterrupts } from '../process/interrupt.ts'

/**
 * `load --cluster`: runs a LoadTest under a new name, and ends as a load on this machine does.
 * Ctrl-C deletes the LoadTest, which ends its load and undoes its faults.
 */
export async function loadInCluster(loadTest: LoadTest, flags: ReportFlags): Promise<ExitCode> {
  const cluster = connectCluster(loadTest, flags)
  const view = await openRunView(textStream(flags.json))
  const interrupt = watchInterrupts(() =>
    view.say('Stopping the run; press Ctrl-C again to exit at once without waiting for it.'),
  )
  const { signal } = interrupt
  try {
    const name = await createLoadTest(cluster, loadTest)
    view.say(`LoadTest ${name} was created in ${cluster.place}.`)
    const follower = {
      signal,
      onState: (text: string) => view.phase(text),
      onEvent: (text: string) => view.say(text),
    }
    const ended = await followLoadTest(cluster, name, follower).catch((error: unknown) => {
      if (!isInterruption(error, signal)) throw error
    })
    if (ended === undefined) {
      await deleteLoadTest(cluster, name)
      view.say(
        `LoadTest ${name} was deleted: its load ends, its faults are undone, and it has no result.`,
      )
      return exitCode.interrupted
    }
    view.close()
    if ('problem' in ended) return printFailure(ended.problem)
    if (ended.result !== undefined)
      return await present(await readResult(cluster, ended.result), flags)
    const code = printFailure(`LoadTest ${name} left no result. ${ended.verdict}: ${ended.message}`)
    // A result may be too large to be stored.
    return ended.verdict === 'Failed' ? exitCode.failed : code
  } finally {
    view.close()
    interrupt.release()
  }
}

/**
 * Creates a LoadTest in a cluster under a generated name, and returns that name. The local files of
 * its workload go into a ConfigMap for its pods.
 * @throws {InputError} if these files are invalid, and {ClusterError} when the cluster refuses.
 */
export async function createLoadTest(cluster: UserCluster, loadTest: LoadTest): Promise<string> {
  const packed = packedInputOf(loadTest)
  return packed === null
    ? createWithoutFiles(cluster, loadTest)
    : createPackedLoadTest(cluster, loadTest, packed)
}

/** As for kubectl, a manifest's namespace wins over the context's and must agree with the flag. */
function connectCluster({ metadata }: LoadTest, flags: ReportFlags): UserCluster {
  const { namespace = metadata.namespace } = flags
  if (metadata.namespace !== undefined && namespace !== metadata.namespace) {
    const expected = `${metadata.namespace}, the namespace in the file`
    throw new InputError([flagProblem('--namespace', expected, namespace ?? '')])
  }
  return new UserCluster({ ...clusterChoiceOf(flags), namespace })
}

function printFailure(text: string): ExitCode {
  process.stderr.write(`shardnet: ${text}\n`)
  return exitCode.platformFailed
}
