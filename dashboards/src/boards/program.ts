import { agent, validator } from '../catalogues.ts'
import type { Board } from './board.ts'
import { countUnit, plotPanel } from './panel.ts'
import { rate, selectMetric } from './select.ts'

const NODE = '{{namespace}} {{instance}}'

/** The Overview's row about the validators of `spec.program`. */
export const programRow: Board['rows'][number] = {
  title: 'How does a program run?',
  isDetail: true,
  panels: [
    plotPanel(
      {
        title: 'Height of each node',
        description: 'The newest block of each node of a program. It is 0 with a user’s driver.',
        unit: 'none',
      },
      {
        expression: `${selectMetric(validator.height)} and ${selectMetric(agent.idle)}`,
        legend: NODE,
      },
    ),
    plotPanel(
      { title: 'Starts of each node', description: agent.starts.help, unit: 'short' },
      { expression: `increase(${selectMetric(agent.starts)}[$__rate_interval])`, legend: NODE },
    ),
    plotPanel(
      {
        title: 'CPU of each agent',
        description: `${agent.agentCpuSeconds.help} Near one core it slows the nodes.`,
        unit: countUnit('cores'),
      },
      { expression: rate(selectMetric(agent.agentCpuSeconds)), legend: NODE },
    ),
  ],
}
