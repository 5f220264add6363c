import assert from 'node:assert/strict'
import {
  allBoards,
  renderDashboard,
  listBoardQueries,
  buildRecordingGroups,
  type LintedBoard,
} from '@shardnet/dashboards'
import { type BoardQuery, filledIn } from './prometheus-client.ts'

/** Every query of every board, as Grafana reads it. */
export const boardQueries: readonly BoardQuery[] = allBoards
  .map((board): LintedBoard => JSON.parse(JSON.stringify(renderDashboard(board))))
  .flatMap(listBoardQueries)

/** The first query of a panel of the Overview, with "All" for each variable. */
export function findOverviewQuery(title: string): string {
  const query = boardQueries.find(({ where }) => where === `shardnet-overview / ${title}`)
  return filledIn(query ?? assert.fail(`the Overview has no panel ${title}`)).expression
}

/** A board about something that no testnet of one machine has. */
const OPERATOR_BOARD = 'shardnet-operator'

export const isAnnotation = ({ where }: BoardQuery): boolean => where.includes('/ annotation ')
export const isOfOperator = ({ where }: BoardQuery): boolean =>
  where.startsWith(`${OPERATOR_BOARD} /`)
/** Only a hub exports finished runs. */
export const isOfRuns = ({ where }: BoardQuery): boolean => where.startsWith('shardnet-runs /')

/** Every recorded series by itself. */
export const ruleQueries: readonly BoardQuery[] = buildRecordingGroups().flatMap(({ rules }) =>
  rules.map(({ record }) => ({ where: record, expression: record })),
)
