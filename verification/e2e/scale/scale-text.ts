import type { Layout } from './layout.ts'
import type { OperatorFigures } from './scale-run.ts'
import type { PodTimes } from './sets.ts'

/** One scale run with its comparison. */
export interface ScaleRow extends Layout, PodTimes {
  readonly clusters: number
  readonly versions: string
  readonly planSeconds: number
  readonly operator: OperatorFigures
  /** Null when it was stopped before. */
  readonly byHand: PodTimes | null
}

/** The heads of the columns of {@link cellsOf}. */
export const COLUMNS = ['Figure', 'Operator', 'By hand']
const NONE = '–'

/** The table of a run, for the terminal and the benchmarks page. Times count from the start. */
export function cellsOf(row: ScaleRow): string[][] {
  const { operator, byHand } = row
  const { readySeconds } = operator
  const both = (time: keyof PodTimes) => [seconds(row[time]), byHand ? seconds(byHand[time]) : NONE]
  const ratio = readySeconds && byHand && (readySeconds / byHand.readySeconds).toFixed(2)
  const ofOperator = [
    ['Testnet Ready', readySeconds === null ? 'never' : seconds(readySeconds)],
    ['Testnet Ready, over all pods ready by hand', ratio ? `${ratio} ×` : NONE],
    ['CPU time', seconds(operator.cpuSeconds)],
    ['Peak memory', `${(operator.residentBytesMax / 2 ** 20).toFixed(0)} MiB`],
    ['API calls per validator', operator.callsPerValidator.toFixed(2)],
    ['Writes per shard', operator.writesPerShard.toFixed(1)],
    ['Writes in 30 s of steady state, Lease aside', String(operator.steadyWrites)],
  ]
  return [
    ['First StatefulSet, after keys and genesis', ...both('firstSetSeconds')],
    ['All pods exist', ...both('createdSeconds')],
    ['All pods are ready', ...both('readySeconds')],
    ...ofOperator.map((cells) => [...cells, NONE]),
  ]
}

/** The size of a run, in words. */
export function sizeOf({ shards, validatorsPerShard, clusters }: ScaleRow): string {
  const servers = clusters === 1 ? 'one API server' : `${clusters} API servers`
  const pods = (shards * validatorsPerShard).toLocaleString('en-US')
  return `${pods} pods in ${shards} shards on ${servers}`
}

/** Formats a scale run for the terminal. */
export function textOf(row: ScaleRow): string {
  const { applied, steadyCalls } = row.operator
  const table = [COLUMNS, ...cellsOf(row)].map(
    ([name = '', own = '', byHand = '']) => `  ${name.padEnd(45)}${own.padEnd(10)}${byHand}`,
  )
  const perShard = Object.entries(applied).map(
    ([name, count]) => `${name} ${(count / row.shards).toFixed(1)}`,
  )
  return `${sizeOf(row)}, ${row.versions}
${table.join('\n')}
  Plan of all validators: ${(row.planSeconds * 1_000).toFixed(0)} ms
  Calls in 30 s of steady state: ${steadyCalls}
  Applied per shard: ${perShard.join(', ')}
`
}

function seconds(value: number): string {
  return `${value.toFixed(1)} s`
}
