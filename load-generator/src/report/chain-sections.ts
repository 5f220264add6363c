import { amountText } from '../chain/amount.ts'
import type { ChainResult } from '../result/chain-shape.ts'
import { chainRows } from '../result/chain-text.ts'
import type { LoadResult } from '../result/result.ts'
import { bottleneckSection } from './bottleneck-section.ts'
import { costSection } from './cost-section.ts'
import {
  commandSection,
  configurationSection,
  generatorSection,
  marksSection,
} from './detail-sections.ts'
import { countText } from './figures.ts'
import { markup, type Markup } from './markup.ts'
import { plotsSection } from './plot-sections.ts'
import { searchSection } from './search-section.ts'
import { steadySection } from './steady-section.ts'
import { criteriaSection } from './summary-sections.ts'
import { pairTable, type Row, section } from './tables.ts'

/** The sections of a report on a chain that is not shardnet's. */
export function chainSectionsOf(result: LoadResult, chain: ChainResult): readonly Markup[] {
  return [
    criteriaSection(result),
    searchSection(result),
    chainSection(result, chain),
    plotsSection(result),
    marksSection(result),
    steadySection(result),
    bottleneckSection(result),
    chainTransactionsSection(result, chain),
    generatorSection(result),
    costSection(result),
    commandSection(result),
    configurationSection(result),
    chainMethodSection(),
  ].filter(({ text }) => text !== '')
}

function chainSection(
  result: LoadResult,
  { endpoints, senders, reorganisations }: ChainResult,
): Markup {
  const rows: Row[] = [...chainRows(result), ['Reorganisations', countText(reorganisations)]]
  if (senders !== null) {
    const { accounts, gas, feeCapWei, signer } = senders
    const each = `${countText(gas)} gas at up to ${amountText(BigInt(feeCapWei))}`
    rows.push(['Senders', `${countText(accounts)}, signing with ${signer}; ${each}`])
  }
  rows.push(...endpoints.map(({ name, client }): Row => [name, client]))
  return section('chain', 'The chain', pairTable('The chain', rows))
}

function chainTransactionsSection({ counts, admission }: LoadResult, chain: ChainResult): Markup {
  const rowsOf = (figures: Readonly<Record<string, number>>, prefix = ''): Row[] =>
    Object.entries(figures).map(([name, count]) => [`${prefix}${name}`, countText(count)])
  const statuses = [
    ...rowsOf({ Scheduled: counts.scheduled, Sent: counts.sent }),
    ...rowsOf({ [chain.isFinal ? 'Committed, final' : 'Committed, included']: counts.committed }),
    ...rowsOf(counts.failedByCode, 'Failed: '),
    ...rowsOf(counts.refusedByCode, 'Refused: '),
    ...rowsOf({ Lost: counts.lost }),
    ...rowsOf(chain.lostByCause, 'Of these: '),
    ...rowsOf({ 'Not observed': counts.unobserved }),
  ]
  const answers = [
    ...rowsOf({
      'Sent again': admission.resent,
      'Pool full': admission.busy,
      'Found dropped': chain.dropped,
      'Outages of endpoints': admission.connectionsLost,
    }),
    ...rowsOf(admission.refusalsByCode, 'Error: '),
  ]
  return section(
    'transactions',
    'Transactions',
    markup`<div class="columns">
      <div><h3>By final status</h3>${pairTable('Transactions by final status', statuses)}</div>
      <div><h3>At the endpoints</h3>${pairTable('Answers of the endpoints', answers)}</div>
    </div>`,
  )
}

function chainMethodSection(): Markup {
  return section(
    'method',
    'How this was counted',
    markup`<p class="prose">
      A transaction counts once, when a quorum of the endpoints shows a block that holds its hash
      with a successful result. Latency runs on the generator’s clock, from the scheduled sending
      until that block was seen. A reorganisation reverts its transactions. A transaction that is in
      no block at its timeout is lost if blocks could be read, and not observed if they could not.
      Agreement compares the hashes that endpoints report; it verifies none.
    </p>`,
  )
}
