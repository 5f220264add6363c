import { pino } from 'pino'
import { START_GATE_VARIABLE, type ValidatorReport } from '../../config/supervision.ts'
import { holdCeremony } from './hold-ceremony.ts'
import { awaitRegistration } from './await-registration.ts'
import { wholeProcess } from '../metrics/process-metrics.ts'
import { PeerNetwork } from '../network/peer-network.ts'
import type { ProcessResources } from '../validator/process-resources.ts'
import { loggerOptionsOf, runValidator, type ValidatorProgram } from '../validator/run-validator.ts'
import { SIGNATURE_JOBS_MAX, SignaturePool } from '../crypto/signature-pool.ts'

const ownProcess: ProcessResources = {
  createTransport: (options) => new PeerNetwork(options),
  openSignatures: (listeners) =>
    SignaturePool.start({ workers: 1, jobsMax: SIGNATURE_JOBS_MAX, ...listeners }),
  use: wholeProcess,
}

/** Runs the one validator of this process until `stopped` resolves with a reason. */
export async function run(
  configFile: string,
  stopped: Promise<string>,
  die: (error: unknown) => void,
): Promise<void> {
  const program: ValidatorProgram = {
    resources: ownProcess,
    stopped,
    die,
    createLogger: (config) => pino(loggerOptionsOf(config)),
    awaitPeers: () => Promise.race([passGate(), stopped]),
    onReady: (addresses) => tell({ kind: 'ready', ...addresses }),
  }
  if (!(await holdCeremony(configFile, program))) return
  const onWaiting = (): void => tell({ kind: 'unregistered' })
  if (await awaitRegistration(configFile, program, onWaiting))
    await runValidator(configFile, program)
}

function tell(report: ValidatorReport): void {
  if (process.connected) process.send?.(report)
}

async function passGate(): Promise<void> {
  if (process.env[START_GATE_VARIABLE] === undefined || !process.connected) return
  // `begin` is the only message of a supervisor.
  const begun = new Promise((resolve) => process.once('message', resolve))
  tell({ kind: 'prepared' })
  await begun
}
