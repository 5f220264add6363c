/**
 * The entry point of the validator's program, which the local supervisor and the container image
 * run. It imports the code of its commands on demand: `startup/` for `run` and `pod`, and `dense/`
 * for many validators in one process. All three end up in `validator/run-validator.ts`, and
 * `validator/validator.ts` is the place to read on.
 *
 * The host is the process around the runtime. It has the files, sockets, timers and threads that
 * `src/runtime` and the protocol may not touch. Imports between its folders go one way, in the
 * order of `tools/tidy/levels.ts`. `index.ts` exports parts that the simulator runs too.
 *
 * The process is asked to stop by SIGINT, by SIGTERM, or by the end of the IPC channel to the
 * process that started it. An error that ends the process is written to standard error, reported to
 * any supervisor, and mapped to an exit code by `validator/exit-message.ts`.
 */
import type { PodLog } from './startup/pod-log.ts'
import { exitCode, buildExitMessage } from './validator/exit-message.ts'

const USAGE = `usage: main.ts run CONFIG        run one validator until it is asked to stop
       main.ts dense COUNT       run COUNT validators in one process, controlled by a supervisor
       main.ts init CONFIG...    write the activation records of new validators, once
       main.ts book CONFIG       print a validator's address book, reduced to its shard and contacts
       main.ts pod               run the validator of this Kubernetes pod
       main.ts prepare           load all modules and exit, to fill Node's compile cache
`

/** Maximum wait for the failure report to reach the supervisor before the process exits. */
const EXIT_REPORT_MS = 500

let isDying = false
let podLog: PodLog | undefined

/** Reports an error on stderr and to the supervisor, and exits with its code. */
function die(error: unknown): void {
  if (isDying) return
  isDying = true
  const { text, message, code } = buildExitMessage(error)
  process.stderr.write(`${text}\n`)
  podLog?.keep(`${text}\n`)
  process.exitCode = code
  const end = (): never => process.exit(code)
  if (process.connected && process.send !== undefined)
    process.send({ kind: 'failed', message }, end)
  else end()
  setTimeout(end, EXIT_REPORT_MS)
}

/** Resolves on a signal, or when the process that started us is gone. */
function awaitStopRequest(): Promise<string> {
  return new Promise((resolve) => {
    for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => resolve(name))
    process.once('disconnect', () => resolve('the process that started this validator exited'))
  })
}

const [command, ...files] = process.argv.slice(2)
// This listens from the first moment, because the parent may exit before we are ready.
const stopped = awaitStopRequest()
process.on('uncaughtException', die)
process.on('unhandledRejection', die)
try {
  const [first] = files
  if (command === 'run' && first !== undefined && files.length === 1) {
    const { runValidatorProcess } = await import('./startup/run.ts')
    await runValidatorProcess(first, stopped, die)
    process.exit(exitCode.ok)
  } else if (command === 'dense' && /^[1-9]\d*$/.test(files.join(' ')) && process.connected) {
    const { runDenseValidators } = await import('./dense/run-dense.ts')
    await runDenseValidators(Number(first), stopped, die)
    process.exit(exitCode.ok)
  } else if (command === 'book' && first !== undefined && files.length === 1) {
    const { buildReducedAddressBook } = await import('./startup/small-book.ts')
    process.stdout.write(await buildReducedAddressBook(first), () => process.exit(exitCode.ok))
  } else if (command === 'pod' && files.length === 0) {
    const { openPodLog, runPod } = await import('./startup/run-pod.ts')
    podLog = openPodLog()
    await runPod(stopped, die, podLog)
    process.exit(exitCode.ok)
  } else if (command === 'prepare' && files.length === 0) {
    await Promise.all([
      import('./startup/run.ts'),
      import('./dense/run-dense.ts'),
      import('./storage/activate.ts'),
    ])
    process.exit(exitCode.ok)
  } else if (command === 'init' && files.length > 0) {
    const { activateValidators } = await import('./storage/activate.ts')
    await activateValidators(files)
    process.exit(exitCode.ok)
  } else {
    process.stderr.write(USAGE)
    process.exitCode = exitCode.badInput
  }
} catch (error) {
  die(error)
}
