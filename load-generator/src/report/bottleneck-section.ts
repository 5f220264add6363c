import type { LoadResult } from '../result/result.ts'
import { formatBytes, formatCount, formatPercent, formatMs } from '../result/number-text.ts'
import { describeSimulatedUsage } from '../result/simulated-shape.ts'
import { markup, type Markup } from './markup.ts'
import {
  renderBar,
  renderFigureTable,
  renderCollapsible,
  renderKeyValueTable,
  type Row,
} from './tables.ts'

type Load = LoadResult['bottleneck']['loads'][number]

const RESOURCE_WORDS: Readonly<Record<Load['kind'], string>> = {
  generator: 'Load generator',
  cpu: 'Processor',
  eventLoop: 'Event loop',
  signatures: 'Signatures',
  network: 'Network',
  disk: 'Disk',
  requestLimit: 'Limit on requests',
  rpc: 'RPC',
  pool: 'Pool',
  gasLimit: 'Gas limit',
  baseFee: 'Base fee',
}

/** Renders the report's section with the load of each resource; expanded if one was saturated. */
export function renderBottleneckSection({ bottleneck, resources, simulated }: LoadResult): Markup {
  const rows = bottleneck.loads.map((load) => [
    RESOURCE_WORDS[load.kind],
    loadBar(load),
    load.load === null ? '–' : formatPercent(load.load),
    formatPercent(load.limit),
    load.text,
  ])
  const table =
    rows.length === 0
      ? markup``
      : renderFigureTable(
          'Resources',
          ['Resource', { words: 'Load' }, '', 'Full from', { words: 'Measured' }],
          rows,
        )
  const usage = simulated
    ? describeSimulatedUsage(simulated).map((line) => markup`<p>${line}.</p>`)
    : []
  return renderCollapsible(
    { id: 'bottleneck', title: 'Bottleneck', gist: bottleneck.text },
    bottleneck.kind !== 'none' &&
      bottleneck.loads.some(({ load, limit }) => load !== null && load >= limit),
    table,
    ...usage,
    resourceDetails(resources),
  )
}

function loadBar({ load, limit }: Load): Markup {
  if (load === null) return markup``
  return renderBar(load, load >= limit ? 'full' : '')
}

function resourceDetails(resources: LoadResult['resources']): Markup {
  if (resources === null) return markup``
  const { validators, validatorsMissing } = resources
  const formatOrDash = (value: number | null, text: (value: number) => string): string =>
    value === null ? '–' : text(value)
  const seconds = (value: number): string => formatMs(value * 1_000)
  const rows: readonly Row[] = [
    ['Validators read', `${formatCount(validators)}, ${formatCount(validatorsMissing)} missing`],
    ['Between', `${formatMs(resources.fromMs)} and ${formatMs(resources.toMs)}`],
    ['Processor time, all validators', seconds(resources.cpuSeconds)],
    ['Processor time, busiest validator', seconds(resources.cpuSecondsMax)],
    ['Processor time, generator', formatOrDash(resources.generatorCpuSeconds, seconds)],
    ['Processor time, whole machine', formatOrDash(resources.machineCpuSeconds, seconds)],
    ['Event loop delay, 99th percentile', formatMs(resources.eventLoopDelayP99Ms)],
    ['Signature checks', formatCount(resources.signatureChecks)],
    ['Time in signature checks', seconds(resources.signatureSeconds)],
    ['Signature kernel', resources.signatureKernels?.join(' and ') || '–'],
    ['Sent between validators', formatBytes(resources.networkSentBytes)],
    ['Peak bytes queued for peers', formatBytes(resources.networkQueuedBytesMax)],
    ['Frames dropped', formatCount(resources.networkDroppedFrames)],
    ['Written to logs', formatBytes(resources.diskWrittenBytes)],
    ['Syncs', `${formatCount(resources.fsyncs)} in ${seconds(resources.fsyncSeconds)}`],
    ['One sync, 99 %', formatMs(resources.fsyncP99Ms)],
    ['Refused as busy in the window', formatCount(resources.busyTransactions)],
    ['Views skipped', resources.skips === undefined ? '–' : formatCount(resources.skips)],
  ]
  return markup`<details>
    <summary>What the validators used</summary>
    ${renderKeyValueTable('What the validators used', rows)}
  </details>`
}
