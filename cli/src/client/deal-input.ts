import { parseWith } from '@shardnet/node/config'
import { parse as parseYaml } from 'yaml'
import { z } from 'zod'
import { flagProblem, InputError } from '../process/input-error.ts'
import { parseAccount } from '../arguments/typed-account.ts'
import { readTyped } from '../arguments/typed-file.ts'
import { parseWhole } from '../arguments/typed-number.ts'
import type { Prepare } from './sendable.ts'

/** What was typed for a deal. */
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
 * Adds the problems of the flags to `found`; the client checks sums and deadline.
 * @throws {ConfigError} for a malformed file.
 */
export function parseDeal(typed: DealFlags, found: string[]): Prepare {
  const written = typed.file === undefined ? dealOfFlags(typed, found) : loadDeal(typed.file)
  if (typed.file !== undefined && (typed.payer ?? typed.payee) !== undefined)
    found.push('--file: expected either a file or --payer and --payee, got both')
  const flagOf = (path: string) => fieldIn(typed, path)
  const named = (list: 'payers' | 'payees') =>
    written[list].map(({ account, amount }, index) => {
      return { account: parseAccount(flagOf(`${list}[${index}].account`), account, found), amount }
    })
  const parties = { payers: named('payers'), payees: named('payees') }
  const deadline =
    parseWhole('--deadline', typed.deadline, [0, 2 ** 32 - 1], found) ?? written.deadline
  return (testnet, { book, fee }, problems) => {
    const payers = parties.payers.map(({ account, amount }) => {
      return { account: book.payerOf(account, problems), amount }
    })
    const payees = parties.payees.map(({ account, amount }) => {
      return { account: book.addressOf(account, problems), amount }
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

function dealOfFlags(typed: DealFlags, problems: string[]): DealFile {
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

function fieldIn(typed: DealFlags, path: string): string {
  if (path === 'deadline' && typed.deadline !== undefined) return '--deadline'
  if (typed.file !== undefined) return `${typed.file}: ${path}`
  const [, flag, index] = /^(payer|payee)s(?:\[(\d+)\])?/.exec(path) ?? []
  if (flag !== 'payer' && flag !== 'payee') return path
  return index === undefined ? `--${flag}` : `--${flag} ${typed[flag]?.[Number(index)] ?? ''}`
}
