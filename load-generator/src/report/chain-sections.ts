import { amountText } from '../common/amount.ts'
import type { ChainResult } from '../result/chain-shape.ts'
import { chainRows } from '../verdict/chain-text.ts'
import type { LoadResult } from '../result/result.ts'
import { transactionsFold } from './detail-sections.ts'
import { countText } from '../result/number-text.ts'
import { markup, type Markup } from './markup.ts'
import { fold, pairTable, type Row } from './tables.ts'

/** The sections that only the report on EVM or CometBFT chains has. */
export function chainSections(result: LoadResult, chain: ChainResult): readonly Markup[] {
  return [chainSection(result, chain), chainTransactionsSection(result, chain)]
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
  return fold({ id: 'chain', title: 'The chain' }, true, pairTable('The chain', rows))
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
  return transactionsFold(
    counts,
    markup`<div class="columns">
      <div><h3>By final status</h3>${pairTable('Transactions by final status', statuses)}</div>
      <div><h3>At the endpoints</h3>${pairTable('Answers of the endpoints', answers)}</div>
    </div>`,
  )
}
