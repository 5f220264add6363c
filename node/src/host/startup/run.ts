/**
 * The start of a validator that has a process of its own. With keys from a dealer, it goes straight
 * to `runValidator`. Without a dealer it first takes part in the genesis ceremony unless that is
 * over (`hold-ceremony.ts`). If its keys are in neither the genesis nor a known configuration, such
 * as new ones after a lost disk, it then serves a signed claim to them and waits until they are
 * registered (`await-registration.ts`). During both waits, `waiting-server.ts` answers over HTTP.
 *
 * `../main.ts` calls `runValidatorProcess` directly, or through `run-pod.ts` on Kubernetes. A pod
 * first writes the validator's files (`pod-setup.ts`) from its environment (`pod-config.ts`) and
 * its mounts (`cluster-book.ts`), and keeps its log on its volume (`pod-log.ts`). `small-book.ts`
 * is the command `book`, which prints a reduced address book.
 */
import { type DestinationStream, pino } from 'pino'
import { START_GATE_VARIABLE, type ValidatorReport } from '../../config/supervision.ts'
import { participateInCeremony } from './hold-ceremony.ts'
import { awaitRegistration } from './await-registration.ts'
import { wholeProcess } from '../metrics/process-metrics.ts'
import { PeerNetwork } from '../network/peer-network.ts'
import type { ProcessResources } from '../validator/process-resources.ts'
import {
  buildLoggerOptions,
  runValidator,
  type ValidatorProgram,
} from '../validator/run-validator.ts'
import { SIGNATURE_JOBS_MAX, SignaturePool } from '../crypto/signature-pool.ts'

const ownProcess: ProcessResources = {
  createTransport: (options) => new PeerNetwork(options),
  openSignatures: (listeners) =>
    SignaturePool.start({ workers: 1, jobsMax: SIGNATURE_JOBS_MAX, ...listeners }),
  use: wholeProcess,
}

/** Runs the one validator of this process until `stopped` resolves with a reason. */
export async function runValidatorProcess(
  configFile: string,
  stopped: Promise<string>,
  die: (error: unknown) => void,
  log?: DestinationStream,
): Promise<void> {
  const program: ValidatorProgram = {
    resources: ownProcess,
    stopped,
    die,
    createLogger: (config) => pino(buildLoggerOptions(config), log),
    awaitPeers: () => Promise.race([awaitStartGate(), stopped]),
    onReady: (addresses) => reportToSupervisor({ kind: 'ready', ...addresses }),
  }
  if (!(await participateInCeremony(configFile, program))) return
  const onWaiting = (): void => reportToSupervisor({ kind: 'unregistered' })
  if (await awaitRegistration(configFile, program, onWaiting))
    await runValidator(configFile, program)
}

function reportToSupervisor(report: ValidatorReport): void {
  if (process.connected) process.send?.(report)
}

async function awaitStartGate(): Promise<void> {
  if (process.env[START_GATE_VARIABLE] === undefined || !process.connected) return
  // `begin` is the only message of a supervisor.
  const begun = new Promise((resolve) => process.once('message', resolve))
  reportToSupervisor({ kind: 'prepared' })
  await begun
}
