import { rpcNode } from '../catalogues.ts'
import type { Board } from './board.ts'
import { countUnit, plotPanel } from './panel.ts'
import { rate, selectMetric } from './select.ts'

const CHAIN = '{{namespace}} {{testnet}} chain {{chain}}'

/** The Overview's row about the RPC node. */
export const rpcNodeRow: Board['rows'][number] = {
  title: 'Does the RPC node keep up?',
  isDetail: true,
  panels: [
    plotPanel(
      {
        title: 'Ethereum blocks that the RPC node lacks',
        description: `Confirmed blocks that it has yet to execute. Gap: ${rpcNode.gap.help}`,
        unit: countUnit('blocks'),
      },
      {
        expression: `${selectMetric(rpcNode.confirmed)} - ${selectMetric(rpcNode.head)}`,
        legend: `${CHAIN} behind`,
      },
      { expression: `${selectMetric(rpcNode.gap)} > 0`, legend: `${CHAIN} gap` },
    ),
    plotPanel(
      { title: 'Pool of the RPC node', description: rpcNode.pool.help, unit: countUnit('tx') },
      { expression: selectMetric(rpcNode.pool), legend: CHAIN },
    ),
    plotPanel(
      {
        title: 'Transactions not indexed',
        description: rpcNode.missed.help,
        unit: countUnit('tx/s'),
      },
      { expression: rate(selectMetric(rpcNode.missed)), legend: '{{namespace}} {{testnet}}' },
    ),
    plotPanel(
      { title: 'Memory of the RPC node', description: rpcNode.residentBytes.help, unit: 'bytes' },
      { expression: selectMetric(rpcNode.residentBytes), legend: '{{namespace}} {{testnet}}' },
    ),
    plotPanel(
      {
        title: 'CPU of the RPC node',
        description: rpcNode.cpuSeconds.help,
        unit: countUnit('cores'),
      },
      { expression: rate(selectMetric(rpcNode.cpuSeconds)), legend: '{{namespace}} {{testnet}}' },
    ),
  ],
}
