/**
 * Runs a user's JavaScript file: a profile, an application or, for `../placement.ts`, a placement.
 * A profile has to draw the same in every generator, since each draws the whole schedule. A plain
 * import would keep its variables between runs, and could read the clock. So each use evaluates the
 * text in a new VM context, in which `Math.random` and `Date` throw. This guards against mistakes,
 * and is no protection from hostile code.
 *
 * The file cannot import code. An application's imports of contract artefacts are replaced by their
 * content, so that one text can be hashed for the result and given to pods. Every draw of a profile
 * is checked against the testnet's size, and up to 10,000 are tried before the load starts.
 */
import { CELLS_MAX } from '@shardnet/protocol/ledger'
import { must, Random } from '@shardnet/protocol/primitives'
import { hash } from 'node:crypto'
import { dirname, isAbsolute, join } from 'node:path'
import { inspect, types } from 'node:util'
import { constants, createContext, runInContext, runInNewContext } from 'node:vm'
import { z } from 'zod'
import type { LoadProblem } from '../../common/network.ts'
import type { Application } from '../api/application.ts'
import { ArrivalClock } from '../arrivals/arrival-clock.ts'
import { optionsField } from '../api/fields.ts'
import type {
  Placement,
  Profile as OwnProfile,
  ProfileContext,
  Transaction,
} from '../api/own-profile.ts'
import { type OpenFile, readWholeText } from '../replay/unpacked.ts'
import { WorkloadError } from '../../common/workload-error.ts'
import {
  type AccountSpace,
  type Draft,
  draftKind,
  type DraftSource,
  type Field,
  type ProfileModule,
  defineProfile,
  type SourceContext,
  draftUnitTransfer,
} from '../api/profile.ts'

type Options = ProfileContext['options']
/** The default export of a user's file: a profile, an application or a placement. */
type Exported = OwnProfile & Application & Placement

const file: Field<string, string> = {
  schema: z
    .string()
    .max(1_024)
    .describe(
      'JavaScript file of the profile module, or the transactions of signed as JSON lines with raw and sender; relative to where the command is typed, or a key of `workloadConfigMap` if that is set.',
    ),
  fallback: '',
  resolve: (name) => name,
}

/** The profile `module`, which sends the transactions that a user's JavaScript file generates. */
export const moduleProfile = defineProfile({
  summary: 'what a JavaScript file of your own draws',
  fields: { file, options: optionsField },
  source: (settings, context) => createModuleSource({ ...settings.options }, context),
  payloadBytesMax: () => 0,
})

const JSON_IMPORT = /^import +([\w$]+) +from +['"](.+\.json)['"](?: +with +\{[^}\n]*\})?/gm
const abi = z.array(z.unknown())
const bytecode = z.union([z.string(), z.object({ object: z.string() })])
/**
 * Schema of a compiled contract's JSON file: a build tool's artefact, or one contract of solc's own
 * output.
 */
const ArtefactFile = z.union([
  z.object({ abi, bytecode }),
  z
    .object({ abi, evm: z.object({ bytecode }) })
    .transform((file) => ({ abi: file.abi, ...file.evm })),
])

/**
 * Reads a user's file, and puts the artefacts that it imports in place of their imports. The text
 * is then complete, so it can be hashed and given to pods.
 * @throws {WorkloadError} if an import is no artefact, and whatever `open` throws.
 */
export function readUserModule(name: string, open: OpenFile): Omit<ProfileModule, 'arrivals'> {
  const read = (path: string) => readWholeText(path, open)
  const text = read(name).replaceAll(JSON_IMPORT, (_, variable: string, path: string) => {
    const json = read(isAbsolute(path) ? path : join(dirname(name), path))
    try {
      return `const ${variable} = ${JSON.stringify(ArtefactFile.parse(JSON.parse(json)))};`
    } catch {
      const expected =
        'an artefact of forge or Hardhat, which is JSON with the abi and bytecode of one contract'
      throw new WorkloadError([{ path: `${name}: ${path}`, expected, got: 'other content' }])
    }
  })
  const isApplication = /^[ \t\ufeff]*export +default +async\b/m.test(text)
  return { file: name, text, isApplication, sha256: hash('sha256', text) }
}

/** Returns the application of a user's file. Each instance begins with fresh variables. */
export function createModuleApplication(module: ProfileModule): Application {
  return (context) => {
    const application: Application = evaluateUserModule(module)
    return application(context)
  }
}

const CHECKED_DRAWS = 10_000
const CHECK_MS_MAX = 20_000

/** Checks a user's profile by generating its first transactions, and returns the problems found. */
export function findModuleProblems(
  given: Options,
  context: SourceContext,
  hasEvm = false,
): readonly LoadProblem[] {
  const module = must(context.module, 'the file of a profile was read')
  const { file: path, text, arrivals } = module
  // An option counts as used if the file names it, since only later draws may read it.
  const words = new Set(text.match(/[\w$]+/g))
  const unused = new Set(Object.keys(given).filter((name) => !words.has(name)))
  const watched = new Proxy(
    { ...given },
    {
      get(target, name) {
        unused.delete(String(name))
        return target[String(name)]
      },
    },
  )
  if (!module.isApplication && words.has('deploy') && words.has('chainIds'))
    return [{ path, expected: '"export default async" for an application', got: 'no async' }]
  const check = (): void => {
    // An application draws only once its contracts are deployed.
    if (module.isApplication)
      return void runUserCode(module, 'at its start', () => evaluateUserModule(module))
    const source = createModuleSource(watched, context, hasEvm)
    const clock = new ArrivalClock(arrivals, context.seed)
    for (let draw = 0; draw < CHECKED_DRAWS && Number.isFinite(clock.nextMs); draw++)
      source.next(clock.take())
  }
  try {
    runInNewContext('check()', { check }, { timeout: CHECK_MS_MAX })
    const expected = `only options that ${path} uses`
    return [...unused].map((got) => ({ path: 'spec.workload.options', expected, got }))
  } catch (error) {
    if (error instanceof WorkloadError) return error.problems
    if (!String(error).includes('timed out')) throw error
    const expected = `${CHECKED_DRAWS} draws within ${CHECK_MS_MAX / 1_000}s`
    return [{ path, expected, got: 'a profile that takes longer' }]
  }
}

function createModuleSource(
  given: Options,
  { seed, space, module }: SourceContext,
  hasEvm = false,
): DraftSource {
  const loaded = must(module, 'the file of a profile was read')
  const { shards, accountsPerShard } = space
  const random = new Random(seed, 'module')
  const salts = new Random(seed, 'module salts')
  const schema = buildTransactionSchema(space)
  const draw = runUserCode(loaded, 'at its start', () => {
    const profile: OwnProfile = evaluateUserModule(loaded)
    const made = requireSynchronous(profile({ shards, accountsPerShard, random, options: given }))
    if (typeof made !== 'function') throw new TypeError('the default export returns no function')
    return made
  })
  let draws = 0
  const next = (timeMs: number): Draft => {
    const when = `draw ${++draws} at ${Math.round(timeMs)} ms`
    const { data, error } = runUserCode(loaded, when, () =>
      schema.safeParse(requireSynchronous(draw(timeMs)), { reportInput: true }),
    )
    if (hasEvm && data !== undefined && 'cell' in data) {
      const path = `${loaded.file}: ${when}: kind`
      const expected = 'transfer or deal: a testnet with Ethereum chains refuses the others'
      throw new WorkloadError([{ path, expected, got: inspect(data.kind) }])
    }
    if (data !== undefined) return toDraft(data, salts.uint32())
    throw new WorkloadError(
      error.issues.map((issue) => describeIssue(`${loaded.file}: ${when}`, issue)),
    )
  }
  return { next }
}

/**
 * A script that makes `Math.random`, `Date` and other nondeterministic globals throw in a profile.
 * Every generator draws the whole schedule, so all must draw the same transactions.
 */
const DETERMINISM = `
  const refuse = (name) => () => {
    throw new Error(name + ' is not deterministic: use the arguments, such as random')
  }
  Math.random = refuse('Math.random')
  for (const name of ['Date', 'Intl', 'Temporal', 'WeakRef'])
    Object.defineProperty(globalThis, name, { get: refuse(name) })`

/** Returns a user's file's default export. Each call has a new VM context, so none share state. */
export function evaluateUserModule(
  { file: filename, text }: Pick<ProfileModule, 'file' | 'text'>,
  globals: object = {},
): Exported {
  const body = text.replace(/^[ \t\ufeff]*export +default\b/m, ';exported =')
  if (body === text) throw new SyntaxError('no line begins with "export default"')
  // The wrapper adds no line before the body, so that errors have the file's line numbers.
  const script = `'use strict';(() => {let exported;${body}\n;return exported})()`
  const context = Object.assign(createContext(constants.DONT_CONTEXTIFY), globals)
  runInContext(`{${DETERMINISM}}`, context)
  const exported: unknown = runInContext(script, context, { filename })
  if (typeof exported !== 'function') throw new TypeError('the default export is no function')
  // The callers check the function's return value.
  return exported as Exported
}

/** Returns its argument, but throws for a promise, whose rejection it keeps from ending Node. */
export function requireSynchronous<T>(returned: T): T {
  if (!types.isPromise(returned)) return returned
  returned.catch(() => undefined)
  throw new TypeError('the function cannot be async')
}

/** Runs a user's code, and turns any error that it throws into a `WorkloadError`. */
export function runUserCode<T>(
  { file: name }: Pick<ProfileModule, 'file'>,
  when: string,
  run: () => T,
  noun = 'profile',
): T {
  try {
    return run()
  } catch (error) {
    throw createProfileError(name, when, error, noun)
  }
}

/**
 * Creates the `WorkloadError` for an error in a profile's code, with the line in its file if the
 * stack has one.
 */
export function createProfileError(
  name: string,
  when: string,
  error: unknown,
  noun = 'profile',
): WorkloadError {
  // An error of another context is no instance of this one's `Error`.
  const stack = String(Reflect.get(Object(error), 'stack'))
  const line = /^\d+/.exec(stack.split(`${name}:`)[1] ?? '')
  const path = `${name}${line === null ? '' : `:${line[0]}`}: ${when}`
  const got = types.isNativeError(error) ? String(error) : inspect(error)
  const expected = `a ${noun} that ${got.startsWith('SyntaxError') ? 'imports no code and ' : ''}does not throw`
  return new WorkloadError([{ path, expected, got }])
}

function buildTransactionSchema({
  shards,
  accountsPerShard,
}: AccountSpace): z.ZodType<Transaction> {
  const whole = (min: number, max = Number.MAX_SAFE_INTEGER) => {
    const error = `a whole number from ${min} to ${max}`
    return z.int({ error, abort: true }).min(min, { error }).max(max, { error })
  }
  const from = z.tuple([whole(0, shards - 1), whole(0, accountsPerShard - 1)], '[shard, index]')
  const payment = { from, to: from, amount: whole(1) }
  const onCell = { from, cell: whole(0, CELLS_MAX - 1) }
  const write = { ...onCell, value: whole(1) }
  const kinds = [
    z.strictObject({ kind: z.literal('transfer'), ...payment }),
    z.strictObject({ kind: z.literal('deal'), ...payment, amountBack: whole(1) }),
    z.strictObject({ kind: z.literal('get'), ...onCell }),
    z.strictObject({ kind: z.literal('put'), ...write }),
    z.strictObject({ kind: z.literal('compareAndSet'), ...write, expected: whole(0) }),
  ] as const
  return z
    .discriminatedUnion(
      'kind',
      kinds,
      'an object of kind transfer, deal, get, put or compareAndSet',
    )
    .refine(
      (each) => !('to' in each) || each.from.join() !== each.to.join(),
      'from and to that differ',
    )
}

function describeIssue(place: string, issue: z.core.$ZodIssue): LoadProblem {
  const path = issue.path.length === 0 ? place : `${place}: ${z.core.toDotPath(issue.path)}`
  if (issue.code === 'unrecognized_keys')
    return { path, expected: 'only the fields of its kind', got: issue.keys.join(', ') }
  return { path, expected: issue.message, got: inspect(issue.input, { breakLength: Infinity }) }
}

function toDraft(drawn: Transaction, salt: number): Draft {
  const kind = draftKind[drawn.kind]
  if ('to' in drawn) {
    const value = drawn.kind === 'deal' ? drawn.amountBack : 0
    return { ...draftUnitTransfer(drawn.from, drawn.to, salt), kind, amount: drawn.amount, value }
  }
  const { from, cell, value, expected } = { value: 0, expected: 0, ...drawn }
  return { ...draftUnitTransfer(from, from, salt), kind, amount: 0, cell, value, expected }
}
