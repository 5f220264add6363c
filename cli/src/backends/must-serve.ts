import {
  isStalled,
  LocalError,
  mustRun,
  observeStatus,
  type TestnetStatus,
} from '@shardnet/operator/local'
import { stateText } from '../view/launch-text.ts'

/**
 * Says on standard error why a command that is about to use a testnet may wait in vain. It goes on
 * all the same: other shards may commit, and an outage may be what is to be measured.
 * @throws {LocalError} when the testnet does not run; with `needsAll`, when waiting cannot help.
 */
export async function mustServe(status: TestnetStatus, needsAll = false): Promise<void> {
  mustRun(status)
  const seen = await observeStatus(status)
  const text = stateText(seen)
  if (needsAll && isStalled(seen)) throw new LocalError('notRunning', text)
  if (seen.state === 'Unavailable') process.stderr.write(`${text}\n`)
}
