import { parseWith } from '@shardnet/node/config'
import type { TestnetStatus } from '@shardnet/operator/local'
import { LOCK_FEE } from '@shardnet/protocol/wire'
import { parse as parseYaml } from 'yaml'
import { z } from 'zod'
import { flagProblem, InputError } from '../input-error.ts'
import { readTyped } from '../typed-file.ts'
import {
  type AccountName,
  accountNamed,
  accountsExpected,
  FEE_MAX,
  foreignFlagProblems,
  type PayeeName,
  payeeNamed,
  wholeOf,
} from './sending.ts'

/** What was typed for a deal; the flags of other kinds must not be there. */
export interface TypedDeal {
  readonly payer?: readonly string[]
  readonly payee?: readonly string[]
  readonly file?: string
  readonly deadline?: string
  readonly fee?: string
}

interface Party<Name> {
  readonly account: Name
  readonly amount: number
}

/** A deal whose accounts exist; `createDeal` checks the rest. */
export interface DealInput {
  readonly payers: readonly Party<AccountName>[]
  readonly payees: readonly Party<PayeeName>[]
  readonly deadline?: number
  readonly fee: number
  /** The flag, or the field of the file, that a path such as `payers[1].amount` came from. */
  readonly fieldOf: (path: string) => string
}

const Parties = z.array(z.strictObject({ account: z.string(), amount: z.number() }))
const DealFile = z.strictObject({ payers: Parties, payees: Parties, deadline: z.int().optional() })
type DealFile = z.infer<typeof DealFile>

/** @throws {InputError} with every problem of the flags; ConfigError for a malformed file. */
export function parseDeal(status: TestnetStatus, typed: TypedDeal): DealInput {
  const problems = foreignFlagProblems(typed, 'deal')
  const written = typed.file === undefined ? dealOfFlags(typed, problems) : loadDeal(typed.file)
  if (typed.file !== undefined && (typed.payer ?? typed.payee) !== undefined)
    problems.push('--file: expected either a file or --payer and --payee, got both')
  const fieldOf = (path: string) => fieldIn(typed, path)
  const named = <Name>(list: 'payers' | 'payees', nameOf: (text: string) => Name | null) =>
    written[list].flatMap(({ account: text, amount }, index) => {
      const account = nameOf(text)
      if (account !== null) return [{ account, amount }]
      const expected = `${accountsExpected(status)}${list === 'payees' ? ', or an address' : ''}`
      problems.push(
        flagProblem(fieldOf(`${list}[${index}].account`), expected, JSON.stringify(text)),
      )
      return []
    })
  const payers = named('payers', (text) => accountNamed(status, text))
  const payees = named('payees', (text) => payeeNamed(status, text))
  const fee = wholeOf(typed.fee ?? String(LOCK_FEE), LOCK_FEE, FEE_MAX)
  if (fee === null) {
    const expected = `a whole number from ${LOCK_FEE} to 2^32 - 1`
    problems.push(flagProblem('--fee', expected, JSON.stringify(typed.fee)))
  }
  const deadline =
    typed.deadline === undefined ? written.deadline : wholeOf(typed.deadline, 0, Infinity)
  if (deadline === null)
    problems.push(flagProblem('--deadline', 'a height', JSON.stringify(typed.deadline)))
  if (problems.length > 0 || fee === null || deadline === null) throw new InputError(problems)
  return { payers, payees, fee, fieldOf, ...(deadline === undefined ? {} : { deadline }) }
}

function dealOfFlags(typed: TypedDeal, problems: string[]): DealFile {
  const partiesOf = (flag: 'payer' | 'payee') =>
    (typed[flag] ?? []).map((text) => {
      const [, account = text, amount] = /^([^=]*)=([0-9]{1,16})$/.exec(text) ?? []
      if (amount === undefined)
        problems.push(
          flagProblem(
            `--${flag}`,
            'ACCOUNT=AMOUNT, such as 0/1=10, with a whole amount',
            JSON.stringify(text),
          ),
        )
      return { account: account.replace(/=.*/, ''), amount: Number(amount) }
    })
  return { payers: partiesOf('payer'), payees: partiesOf('payee') }
}

function loadDeal(file: string): DealFile {
  const text = readTyped(file, '--file')
  let document: unknown
  try {
    document = parseYaml(text, { logLevel: 'error' })
  } catch (error) {
    // Not only YAMLParseError: an alias without an anchor is a ReferenceError.
    const [reason = ''] = String(error instanceof Error ? error.message : error).split('\n')
    throw new InputError([flagProblem(file, 'YAML or JSON', `text that is neither (${reason})`)])
  }
  return parseWith(file, DealFile, document)
}

function fieldIn(typed: TypedDeal, path: string): string {
  if (path === 'deadline' && typed.deadline !== undefined) return '--deadline'
  if (typed.file !== undefined) return `${typed.file}: ${path}`
  const [, flag, index] = /^(payer|payee)s(?:\[(\d+)\])?/.exec(path) ?? []
  if (flag !== 'payer' && flag !== 'payee') return path
  return index === undefined ? `--${flag}` : `--${flag} ${typed[flag]?.[Number(index)] ?? ''}`
}
