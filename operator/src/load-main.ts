/**
 * The program of a CronJob's pod, as in `examples/nightly.yaml`. It runs the LoadTest of the file
 * that is its argument, with the rights of its service account (`user/scheduled-load.ts`).
 */
import { readFileSync } from 'node:fs'
import { DocumentError } from './api/parse-documents.ts'
import { parseLoadTest } from './api/run-documents.ts'
import { errorMessage } from './common/error-message.ts'
import { EXIT, runScheduledLoad } from './user/scheduled-load.ts'
import { ClusterError, UserCluster } from './user/user-cluster.ts'

const [file, ...others] = process.argv.slice(2)
const stop = new AbortController()
// The first process of a container gets no default handler.
process.once('SIGTERM', () => stop.abort())
try {
  if (file === undefined || others.length > 0)
    throw new ClusterError('Expected one argument: the file with a LoadTest.')
  const loadTest = parseLoadTest(readFileSync(file, 'utf8'), file)
  const cluster = new UserCluster({ namespace: loadTest.metadata.namespace })
  const say = (text: string) => void process.stdout.write(`${text}\n`)
  process.exitCode = await runScheduledLoad(cluster, loadTest, { signal: stop.signal, say })
} catch (error) {
  process.stderr.write(`${errorMessage(error)}\n`)
  const isInput = error instanceof ClusterError || error instanceof DocumentError
  process.exitCode = isInput ? EXIT.badInput : EXIT.platformFailed
}
