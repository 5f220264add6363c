/**
 * The operator's program, as the image runs it. It reads its settings from flags and `SHARDNET_*`
 * variables, and runs `startOperator` until SIGINT, SIGTERM or the loss of the lease.
 * `run/run-operator.ts` describes the process.
 *
 * The folders beside this file import each other without cycles. `api` defines the five kinds, from
 * which `crd` and `chart` generate files of the Helm charts. `plan` makes the decisions as pure
 * functions, `objects` builds Kubernetes objects from plans, and `client` talks to API servers.
 * `hub` and `member` hold the controllers of the two roles, and `local` carries out the same plan
 * with processes on one machine. `keys` has what the hub and `local` share about genesis and keys,
 * `safety` is the program of the safety check's Job, and `program` runs the nodes of another chain.
 */
import { parseArgs } from 'node:util'
import { errorMessage } from './common/error-message.ts'
import { startOperator } from './run/start-operator.ts'
import { OperatorConfigError, OperatorConfig, parseOperatorConfig } from './run/operator-config.ts'

const exitCode = { ok: 0, failed: 1, badInput: 2, snapshot: 3 } as const

const toFlagName = (field: string): string =>
  field.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)

/**
 * Parses command-line flags into fields of the operator's configuration: `--http-port 0` sets
 * `httpPort`.
 */
function readFlags(words: readonly string[]): Readonly<Record<string, unknown>> {
  const fields = Object.keys(OperatorConfig.shape)
  const options = Object.fromEntries(
    fields.map((field) => {
      const type = ['otherChains', 'ownProfiles', 'programs'].includes(field)
        ? ('boolean' as const)
        : ('string' as const)
      return [toFlagName(field), { type }]
    }),
  )
  try {
    const { values } = parseArgs({ args: [...words], options, strict: true })
    return Object.fromEntries(fields.map((field) => [field, values[toFlagName(field)]]))
  } catch (error) {
    throw new OperatorConfigError(errorMessage(error))
  }
}

function stopRequest(): Promise<string> {
  return new Promise((resolve) => {
    for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => resolve(name))
  })
}

/** The exit codes of the errors that are printed without a stack trace, by error name. */
const EXIT_CODE_BY_ERROR: Readonly<Record<string, number>> = {
  OperatorConfigError: exitCode.badInput,
  AccessError: exitCode.badInput,
  OperatorError: exitCode.badInput,
}

const stopped = stopRequest()
try {
  const config = parseOperatorConfig(process.env, readFlags(process.argv.slice(2)))
  await startOperator(config, stopped)
  process.exit(exitCode.ok)
} catch (error) {
  const known = error instanceof Error ? EXIT_CODE_BY_ERROR[error.name] : undefined
  const text = errorMessage(error)
  const stack = error instanceof Error ? (error.stack ?? text) : text
  process.stderr.write(`${known === undefined ? stack : text}\n`)
  process.exit(known ?? exitCode.failed)
}
