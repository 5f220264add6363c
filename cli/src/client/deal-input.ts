import { parseWithSchema } from '@shardnet/node/config'
import { parseYamlValue } from '@shardnet/operator/api'
import { z } from 'zod'
import { formatFlagProblem, InputError } from '../process/input-error.ts'
import { parseAccount } from '../arguments/typed-account.ts'
import { readFileArgument } from '../arguments/typed-file.ts'
import { parseIntegerFlag } from '../arguments/typed-number.ts'
import type { SendableBuilder } from './sendable.ts'

/** The flags of `shardnet send deal`, as unparsed text. */
export interface DealFlags {
  readonly payer?: readonly string[]
  readonly payee?: readonly string[]
  readonly file?: string
  readonly deadline?: string
}

const Parties = z.array(z.strictObject({ account: z.string(), amount: z.number() }))
const DealFile = z.strictObject({ payers: Parties, payees: Parties, deadline: z.int().optional() })
type DealFile = z.infer<typeof DealFile>

/**
 * Parses a deal from the flags or from `--file`, and adds any errors to `found`. The client checks
 * the sums and the deadline.
 * @throws {ConfigError} for a malformed file.
 */
export function parseDeal(typed: DealFlags, found: string[]): SendableBuilder {
  const written = typed.file === undefined ? parseDealFlags(typed, found) : loadDeal(typed.file)
  if (typed.file !== undefined && (typed.payer ?? typed.payee) !== undefined)
    found.push('--file: expected either a file or --payer and --payee, got both')
  const flagOf = (path: string) => labelDealField(typed, path)
  const parseAccounts = (list: 'payers' | 'payees') =>
    written[list].map(({ account, amount }, index) => {
      return { account: parseAccount(flagOf(`${list}[${index}].account`), account, found), amount }
    })
  const parties = { payers: parseAccounts('payers'), payees: parseAccounts('payees') }
  const deadline =
    parseIntegerFlag('--deadline', typed.deadline, [0, 2 ** 32 - 1], found) ?? written.deadline
  return (testnet, { book, fee }, problems) => {
    const payers = parties.payers.map(({ account, amount }) => {
      return { account: book.resolvePayer(account, problems), amount }
    })
    const payees = parties.payees.map(({ account, amount }) => {
      return { account: book.resolveAddress(account, problems), amount }
    })
    const paying = payers.map(({ account, amount }) => ({ account: account.address, amount }))
    return {
      payers: payers.map(({ account }) => account),
      payerNames: written.payers.map(({ account }) => account),
      facts: { payers: paying, payees },
      flagOf,
      run: (options) => testnet.deal({ payers, payees, deadline, fee }, options),
    }
  }
}

function parseDealFlags(typed: DealFlags, problems: string[]): DealFile {
  const parseParties = (flag: 'payer' | 'payee') =>
    (typed[flag] ?? []).map((text) => {
      const [, account = text, amount] = /^([^=]*)=([0-9]{1,16})$/.exec(text) ?? []
      if (amount === undefined)
        problems.push(
          formatFlagProblem(
            `--${flag}`,
            'ACCOUNT=AMOUNT, such as 0/1=10, with a whole amount',
            JSON.stringify(text),
          ),
        )
      return { account: account.replace(/=.*/, ''), amount: Number(amount) }
    })
  return { payers: parseParties('payer'), payees: parseParties('payee') }
}

function loadDeal(file: string): DealFile {
  const parsed = parseYamlValue(readFileArgument(file, '--file'))
  if ('value' in parsed) return parseWithSchema(file, DealFile, parsed.value)
  throw new InputError([formatFlagProblem(`${file}:${parsed.line}`, parsed.expected, parsed.got)])
}

function labelDealField(typed: DealFlags, path: string): string {
  if (path === 'deadline' && typed.deadline !== undefined) return '--deadline'
  if (typed.file !== undefined) return `${typed.file}: ${path}`
  const [, flag, index] = /^(payer|payee)s(?:\[(\d+)\])?/.exec(path) ?? []
  if (flag !== 'payer' && flag !== 'payee') return path
  return index === undefined ? `--${flag}` : `--${flag} ${typed[flag]?.[Number(index)] ?? ''}`
}
