import { validator } from '../catalogues.ts'
import { recorded } from '../rules/recording-rules.ts'
import type { Board } from './board.ts'
import { plot } from './panel.ts'
import { from, rate, raw, rawPart } from './select.ts'

const { shard, instance } = recorded

/** How a shard agrees: views, skips, votes, certificate times. */
export const consensus: Board = {
  uid: 'shardnet-consensus',
  title: 'Consensus',
  description: 'How the validators of a shard agree: views, skips, votes and certificates.',
  rows: [
    {
      title: 'Views',
      panels: [
        plot(
          {
            title: 'Views entered, by reason',
            description:
              'Why the previous view ended. Prepare: its block was certified, which is normal. Skip: it timed out. Commit: the validator learned of newer blocks from its peers.',
            unit: 'cps',
          },
          {
            expression: `quantile by (generation, shard, reason) (0.5, ${rate(raw(validator.viewsEntered))})`,
            legend: 'g{{generation}} shard {{shard}} {{reason}}',
          },
        ),
        plot(
          { title: 'Skipped views', description: shard.skipShare.help, unit: 'percentunit' },
          { expression: from(shard.skipShare), legend: 'g{{generation}} shard {{shard}}' },
        ),
        plot(
          {
            title: 'Skips by proposer',
            description:
              'Skipped views in which this validator was the proposer. A line that stands out shows a slow or unreachable validator.',
            unit: 'cps',
          },
          {
            expression: rate(raw(validator.skips, 'proposer="self"')),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          { title: 'View', description: validator.view.help, unit: 'none' },
          {
            expression: raw(validator.view),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
      ],
    },
    {
      title: 'Certificates',
      panels: [
        plot(
          {
            title: 'Time to a certificate, p50',
            description: shard.certificateP50.help,
            histogram: validator.certificateSeconds,
            unit: 's',
          },
          {
            expression: from(shard.certificateP50),
            legend: 'g{{generation}} shard {{shard}} {{certificate}}',
          },
        ),
        plot(
          {
            title: 'Time to a certificate, p99',
            description: shard.certificateP99.help,
            histogram: validator.certificateSeconds,
            unit: 's',
          },
          {
            expression: from(shard.certificateP99),
            legend: 'g{{generation}} shard {{shard}} {{certificate}}',
          },
        ),
        plot(
          { title: 'Votes', description: validator.votes.help, unit: 'cps' },
          {
            expression: `sum by (generation, shard, vote) (${rate(raw(validator.votes))})`,
            legend: 'g{{generation}} shard {{shard}} {{vote}}',
          },
        ),
        plot(
          { title: 'Blocks proposed', description: validator.proposals.help, unit: 'cps' },
          {
            expression: `sum by (generation, shard, content) (${rate(raw(validator.proposals))})`,
            legend: 'g{{generation}} shard {{shard}} {{content}}',
          },
        ),
        plot(
          {
            title: 'Consensus step time',
            description: `${validator.stepSeconds.help} Mean.`,
            unit: 's',
          },
          {
            expression: `${rate(rawPart(validator.stepSeconds, 'sum'))} / ${rate(rawPart(validator.stepSeconds, 'count'))}`,
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          {
            title: 'Own batches waiting',
            description: validator.batchesWaiting.help,
            unit: 'short',
          },
          {
            expression: raw(validator.batchesWaiting),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          { title: 'Batches in chunks', description: validator.batchesCoded.help, unit: 'cps' },
          {
            expression: `sum by (generation, shard, outcome) (${rate(raw(validator.batchesCoded))})`,
            legend: 'g{{generation}} shard {{shard}} {{outcome}}',
          },
        ),
      ],
    },
    {
      title: 'Anomalies',
      panels: [
        plot(
          {
            title: 'Peer messages refused',
            description: validator.refusedMessages.help,
            unit: 'cps',
          },
          {
            expression: `sum by (generation, shard, message) (${rate(raw(validator.refusedMessages))})`,
            legend: 'g{{generation}} shard {{shard}} {{message}}',
          },
        ),
        plot(
          {
            title: 'Evidence of misbehaviour',
            description: validator.evidence.help,
            unit: 'short',
          },
          {
            expression: `increase(${raw(validator.evidence)}[$__rate_interval])`,
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          { title: 'Clock offset', description: instance.clockOffset.help, unit: 's' },
          {
            expression: from(instance.clockOffset),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          { title: 'State mismatch', description: shard.disagreement.help, unit: 'short' },
          {
            expression: from(shard.disagreement),
            legend: 'g{{generation}} shard {{shard}}',
          },
        ),
      ],
    },
  ],
}
