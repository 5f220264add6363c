import { VALIDATORS_PER_SHARD_MAX, VALIDATORS_PER_SHARD_MIN } from '@shardnet/client/genesis'
import { probabilityText } from '@shardnet/load-generator/schema'
import { captureOf, type Population, smallestCommitteeOf } from '@shardnet/protocol/membership'
import { faultyMaxOf, SHARDS_MAX } from '@shardnet/protocol/wire'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { flagProblem, InputError } from '../process/input-error.ts'
import { placeProblemsOf, textStream, writeJson } from '../arguments/output.ts'
import { parseWhole } from '../arguments/typed-number.ts'
import { countText, shardsText, tableText } from '../view/format.ts'

/** The flags of `shardnet committees`, as typed. */
export interface CommitteeFlags {
  readonly shards?: string
  readonly faulty?: string
  readonly risk?: string
  readonly validators?: string
  readonly json?: string
}

const DEFAULT_RISK = '1e-6'
const SIZES = [VALIDATORS_PER_SHARD_MIN, VALIDATORS_PER_SHARD_MAX] as const
/** The largest committee of 3f + 1 members, which is safer than the next two sizes. */
const LARGEST = 3 * faultyMaxOf(VALIDATORS_PER_SHARD_MAX) + 1

/**
 * Prints the smallest committee that keeps a risk, or the risk of a given one. The answer is
 * `failed` if no size keeps it, or if the given size exceeds a `--risk` that was typed.
 * @throws {InputError} with every problem of the flags.
 */
export function answerCommittees(flags: CommitteeFlags): ExitCode {
  const { shards, basisPoints, risk, given } = readFlags(flags)
  const populationAt = (size: number): Population => {
    return { shards, size, faulty: Math.ceil((shards * size * basisPoints) / 10_000) }
  }
  const found = given ?? smallestCommitteeOf(populationAt, risk, SIZES)
  const population = populationAt(found ?? LARGEST)
  const { size, faulty } = population
  const { oneLog10, anyLog10 } = captureOf(population)
  const isJudged = given === undefined || flags.risk !== undefined
  const keepsRisk = isJudged ? anyLog10 <= Math.log10(risk) : null
  const tolerated = faultyMaxOf(size)
  const rows = [
    [
      'Committees',
      `${shardsText(shards)} x ${size} validators, each tolerating ${tolerated} faulty`,
    ],
    ['Faulty', `${countText(faulty)} of ${countText(shards * size)} validators`],
    ['Risk per committee', probabilityText(oneLog10)],
    ['Risk overall', `${anyLog10 === -Infinity ? '' : 'at most '}${probabilityText(anyLog10)}`],
  ]
  const lines = [
    ...(isJudged ? [riskSentence(flags, found, keepsRisk === true)] : []),
    tableText(rows),
    'The risk is the probability that a committee has more faulty members than it tolerates,',
    'for one random assignment of seats that the faulty validators cannot influence.',
  ]
  if (flags.json !== undefined) {
    const sizes = { shards, validatorsPerShard: size, tolerated, faulty }
    writeJson(flags.json, { ...sizes, oneLog10, anyLog10, risk: isJudged ? risk : null, keepsRisk })
  }
  textStream(flags.json).write(`${lines.join('\n')}\n`)
  return keepsRisk === false ? exitCode.failed : exitCode.passed
}

function riskSentence(flags: CommitteeFlags, size: number | null, keepsRisk: boolean): string {
  const goal = `the risk within ${flags.risk ?? DEFAULT_RISK} with ${flags.faulty} faulty validators`
  if (size === null) return `No committee of up to ${VALIDATORS_PER_SHARD_MAX} keeps ${goal}.`
  if (flags.validators === undefined)
    return `Committees of ${size} are the smallest that keep ${goal}.`
  return `Committees of ${size} ${keepsRisk ? 'keep' : 'do not keep'} ${goal}.`
}

function readFlags(flags: CommitteeFlags) {
  const problems = [...placeProblemsOf(flags)]
  const refuse = (flag: string, expected: string, typed: string | undefined) =>
    problems.push(
      flagProblem(flag, expected, typed === undefined ? 'nothing' : JSON.stringify(typed)),
    )
  if (flags.shards === undefined) refuse('--shards', 'the number of shards', undefined)
  const shards = parseWhole('--shards', flags.shards, [1, SHARDS_MAX], problems)
  const given = parseWhole('--validators', flags.validators, SIZES, problems)
  // Whole hundredths of a percent, so that 7% of 100 are not rounded up to 8.
  const basisPoints = Math.round(100 * Number(/^(\d+(?:\.\d\d?)?)%$/.exec(flags.faulty ?? '')?.[1]))
  if (!(basisPoints <= 10_000))
    refuse('--faulty', 'a share from 0% to 100% with up to two decimals, such as 20%', flags.faulty)
  const typedRisk = flags.risk ?? DEFAULT_RISK
  const risk = /^\d*\.?\d+(?:e-\d+)?$/i.test(typedRisk) ? Number(typedRisk) : NaN
  if (!(risk >= 1e-300 && risk < 1))
    refuse('--risk', 'a probability from 1e-300 to below 1, such as 1e-6', flags.risk)
  if (problems.length > 0 || shards === undefined) throw new InputError(problems)
  return { shards, basisPoints, risk, given }
}
