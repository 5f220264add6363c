import { arrivalsOf, criteriaOf, loadResultOf, scheduleMs } from '@shardnet/load-generator'
import { refundSenders, runChainLoad } from '@shardnet/load-generator/chain'
import {
  ChainInputError,
  hasRefundFailed,
  moneyText,
  searchDefaultsOf,
  searchRequestOf,
} from '@shardnet/load-generator/schema'
import type { LoadTest } from '@shardnet/operator/api'
import type { ChainFlags } from '../arguments/chain-flags.ts'
import { chainProblemText, readChain, withoutTokens } from '../arguments/chain-input.ts'
import { commandText } from '../process/command-text.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { type DocumentFlags, readLoad } from '../arguments/flags.ts'
import { InputError } from '../process/input-error.ts'
import { placeProblemsOf, textStream, writeJson } from '../arguments/output.ts'
import { type PriceFlags, parsePrices } from '../arguments/price-flags.ts'
import { openRunView, type RunView } from '../view/run-view.ts'
import { trialText } from '../view/search-text.ts'
import { summaryText } from '../view/summary.ts'
import { factsOf } from './facts.ts'
import { isInterruption, watchInterrupts } from '../process/interrupt.ts'
import { exitCodeOfRun, reportFilesFor, writeReport } from '../results/results.ts'

interface Flags extends ChainFlags, DocumentFlags, PriceFlags {
  readonly target?: readonly string[]
  readonly out?: string
  readonly json?: string
}

type Target = Parameters<typeof refundSenders>[0]

/**
 * `shardnet load --chain`: loads a chain that is not shardnet's, and reports on it.
 * @throws {InputError} before any sender is paid; LoadError when the chain cannot be reached.
 */
export async function loadChain(base: LoadTest, flags: Flags): Promise<ExitCode> {
  // These flags describe the chain's transactions, and not a testnet's workload.
  const { profile: _, contract: _to, data: _data, gas: _gas, file: _file, ...others } = flags
  const loadTest = readLoad(base, others, placeProblemsOf(flags))
  const chain = readChain(flags, loadTest)
  const load = loadOf(loadTest, flags)
  const view = await openRunView(textStream(flags.json), { hasShards: false })
  const money =
    chain.inputs.funder === undefined
      ? ''
      : ' without refunding the senders (--refund does that later)'
  const interrupt = watchInterrupts(() =>
    view.say(`Shutting down; press Ctrl-C again to exit at once${money}.`),
  )
  const target = { ...chain, signal: interrupt.signal, say: (text: string) => view.say(text) }
  try {
    return await (flags.refund === true
      ? refund(target, flags)
      : measureChain({ ...target, ...load }, flags, view))
  } catch (error) {
    if (error instanceof ChainInputError) throw new InputError(error.problems.map(chainProblemText))
    if (!isInterruption(error, interrupt.signal)) throw error
    view.say('Interrupted before the load began: nothing was measured.')
    return exitCode.interrupted
  } finally {
    view.close()
    interrupt.release()
  }
}

function loadOf({ spec }: LoadTest, flags: Flags) {
  const prices = parsePrices(flags)
  const search = spec.search && {
    ...searchRequestOf(spec.search),
    // A first rate that was typed holds, also if it equals the default of the field.
    defaults: searchDefaultsOf(spec.search).filter((name) => name !== 'rateMin' || !flags.rate),
  }
  return {
    arrivals: arrivalsOf(spec.arrivals),
    criteria: criteriaOf(spec.criteria),
    seed: spec.workload.seed,
    search: search ?? null,
    ...(prices === undefined ? {} : { prices }),
  }
}

async function refund(target: Target, { json }: Flags): Promise<ExitCode> {
  const money = await refundSenders(target)
  if (money !== null) target.say(`${moneyText(money)}.`)
  if (json !== undefined) writeJson(json, money)
  return money !== null && hasRefundFailed(money) ? exitCode.platformFailed : exitCode.passed
}

async function measureChain(
  load: Target & ReturnType<typeof loadOf>,
  flags: Flags,
  view: RunView,
): Promise<ExitCode> {
  const files = await reportFilesFor(flags.out)
  let totalMs = scheduleMs(load.arrivals)
  const figures = await runChainLoad({
    ...load,
    facts: factsOf({}),
    command: commandText(withoutTokens(process.argv.slice(2), flags)),
    onProgress: (progress) => view.progress(progress, totalMs),
    onTrialStart: (forMs) => void (totalMs = forMs),
    onTrial: (trial) => view.say(trialText(trial)),
    onPhase: (text) => view.phase(text),
  })
  const result = loadResultOf(figures)
  view.say(`\n${summaryText(result, textStream(flags.json))}\n`)
  await writeReport(files, result)
  view.say(`Report ${files.reportFile}`)
  if (flags.json !== undefined) writeJson(flags.json, result)
  const code = await exitCodeOfRun(result)
  return code === exitCode.passed && result.chain?.money?.problem ? exitCode.platformFailed : code
}
