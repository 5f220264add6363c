import { ClientError, type ProofProblem, type Proved } from '@shardnet/client'
import { hexOf } from '@shardnet/protocol/primitives'
import { blockHashOf } from '@shardnet/protocol/wire'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { refuse } from '../process/input-error.ts'
import { textStream, writeJson } from '../arguments/output.ts'
import { AccountBook, cellKeyOf, parseAccount } from '../arguments/typed-account.ts'
import { parseHash } from '../arguments/typed-hash.ts'
import { parseDuration, parseWhole } from '../arguments/typed-number.ts'
import { cellValueText } from '../view/outcome-text.ts'
import { openTarget, type Target, type TargetFlags } from './target.ts'

/** The flags of `shardnet verify`, as unparsed text. */
export interface VerifyFlags extends TargetFlags {
  readonly maxAge?: string
  readonly from?: string
}

const UNPROVED_ID = `It may still have had an effect, such as in the network before a resharding.
The decision of a deal has no proof: verify its lock transactions and the accounts instead.
An Ethereum transaction has none either: the command \`transaction\` finds it.
`

/** A proof with its sentence and its JSON. */
type Answer =
  | Proved<{ readonly text: string; readonly fact: object }>
  | (ProofProblem & { readonly hint?: string })

/** `shardnet verify account`. */
export function runAccount(text: string, flags: VerifyFlags): Promise<ExitCode> {
  const problems: string[] = []
  const typed = parseAccount('ACCOUNT', text, problems)
  const ageMsMax = parseDuration('--max-age', flags.maxAge, problems)
  return verify(flags, problems, async ({ testnet, timeoutMs }) => {
    const book = new AccountBook(testnet)
    const address = book.addressOf(typed, problems)
    refuse(problems)
    const proved = await testnet.proveAccount(address, { ageMsMax, timeoutMs })
    if (proved.kind === 'invalid') return proved
    const account = proved.account && {
      balance: proved.account.balance.toString(),
      nonceBase: proved.account.nonceBase,
      nonceBitmap: `0x${proved.account.nonceBitmap.toString(16)}`,
    }
    const name = book.nameOf(address)
    const state = account === null ? 'does not exist' : `balance ${account.balance}`
    const title = name === null ? address : `${name}, ${address}`
    return { ...proved, text: `Account ${title}: ${state}`, fact: { name, address, account } }
  })
}

/** `shardnet verify cell`. */
export function runCell(typed: string, flags: VerifyFlags): Promise<ExitCode> {
  const problems: string[] = []
  const owner = parseAccount('--from', flags.from ?? '0/0', problems)
  const ageMsMax = parseDuration('--max-age', flags.maxAge, problems)
  return verify(flags, problems, async ({ testnet, timeoutMs }) => {
    const cell = cellKeyOf(typed, new AccountBook(testnet).addressOf(owner, problems))
    refuse(problems)
    const proved = await testnet.proveCell(cell, { ageMsMax, timeoutMs })
    if (proved.kind === 'invalid') return proved
    const value = hexOf(proved.value)
    const text = `Cell ${cell}: ${value === '' ? 'does not exist' : cellValueText(value)}`
    return { ...proved, text, fact: { cell, value } }
  })
}

/** `shardnet verify transaction`. */
export function runVerifyTransaction(typed: string, flags: VerifyFlags): Promise<ExitCode> {
  const problems: string[] = []
  const id = parseHash('ID', typed, problems)
  return verify(flags, problems, async ({ testnet, timeoutMs }) => {
    const proved = await testnet.proveTransaction(id, { timeoutMs })
    if (proved.kind === 'invalid')
      return ['noProof', 'pruned'].includes(proved.code) ? { ...proved, hint: UNPROVED_ID } : proved
    const { result, isConclusive } = proved
    const read = proved.read && hexOf(proved.read)
    const value = read === null ? '' : `, read ${cellValueText(read)}`
    const doubt = isConclusive
      ? ''
      : ' for one copy of the transaction; another copy may have had an effect'
    const text = `Transaction ${id}: ${result}${value}${doubt}`
    return { ...proved, text, fact: { id, result, read, isConclusive } }
  })
}

/** `shardnet verify randomness`. */
export function runRandomness(typed: string | undefined, flags: VerifyFlags): Promise<ExitCode> {
  const problems: string[] = []
  const wanted = parseWhole('N', typed, [1, 2 ** 32 - 1], problems)
  return verify(flags, problems, async ({ testnet, timeoutMs }) => {
    const proved = await testnet.proveRandomness(wanted, { timeoutMs })
    if (proved.kind === 'invalid') return proved
    const { configuration, randomness, committees } = proved
    const seats = committees
      .map((ids, shard) => `\nValidator ids in shard ${shard}, by seat: ${ids.join(' ')}`)
      .join('')
    const text = `Randomness of configuration ${configuration}: ${randomness}${seats}`
    return { ...proved, text, fact: { configuration, randomness, committees } }
  })
}

async function verify(
  flags: VerifyFlags,
  problems: string[],
  prove: (target: Target) => Promise<Answer>,
): Promise<ExitCode> {
  // A proof against the hash that the target itself names would prove nothing.
  if (flags.target !== undefined && flags.genesis === undefined)
    parseHash('--genesis', undefined, problems)
  const answer = await openTarget(flags, problems).then(prove, (error: unknown): Answer => {
    if (!(error instanceof ClientError) || error.code !== 'wrongNetwork') throw error
    const [reason = ''] = error.message.split('\n')
    return { kind: 'invalid', code: 'wrongGenesis', reason }
  })
  const { json } = flags
  if (answer.kind === 'invalid') {
    const { hint = '', ...problem } = answer
    if (json !== undefined) writeJson(json, problem)
    textStream(json).write(`Not proved (${problem.code}): ${problem.reason}.\n${hint}`)
    return exitCode.failed
  }
  const { text, fact, header } = answer
  const { shard, epoch, height, timeMs } = header
  const executedHeight = header.executed.height
  const block = { hash: blockHashOf(header), shard, epoch, height, executedHeight, timeMs }
  if (json !== undefined) writeJson(json, { kind: 'proved', ...fact, block })
  const place = `block ${height} of shard ${shard}, epoch ${epoch}`
  textStream(json).write(`${text}\nProved by ${place}, ${new Date(timeMs).toISOString()}\n`)
  return exitCode.passed
}
