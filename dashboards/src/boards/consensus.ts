import { validator } from '../catalogues.ts'
import { recorded } from '../rules/recording-rules.ts'
import type { Board } from './board.ts'
import {
  queryMeanPerValidator,
  queryPerShard,
  queryPerValidator,
  queryRatePerShard,
} from './lines.ts'
import { countUnit, plotPanel } from './panel.ts'
import { selectRecordedSeries, rate, selectMetric } from './select.ts'

const { shard, instance } = recorded

/** The board of a shard's consensus: views, skips, votes and certificate times. */
export const consensus: Board = {
  uid: 'shardnet-consensus',
  title: 'Consensus',
  description: 'How the validators of a shard agree: views, skips, votes and certificates.',
  rows: [
    {
      title: 'Views',
      panels: [
        plotPanel(
          {
            title: 'Views entered, by reason',
            description:
              'Why the previous view ended. Prepare: its block was certified, which is normal. Skip: it timed out. Commit: the validator learned of newer blocks from its peers.',
            unit: countUnit('views/s'),
          },
          queryPerShard(
            `quantile by (generation, shard, reason) (0.5, ${rate(selectMetric(validator.viewsEntered))})`,
            'reason',
          ),
        ),
        plotPanel(
          { title: 'Skipped views', description: shard.skipShare.help, unit: 'percentunit' },
          queryPerShard(selectRecordedSeries(shard.skipShare)),
        ),
        plotPanel(
          {
            title: 'Skips by proposer',
            description:
              'Skipped views in which this validator was the proposer. A line that stands out shows a slow validator. One that is down reports none.',
            unit: countUnit('views/s'),
          },
          queryPerValidator(rate(selectMetric(validator.skips, 'proposer="self"'))),
        ),
        plotPanel(
          {
            title: 'Blocks proposed',
            description: validator.proposals.help,
            unit: countUnit('blocks/s'),
          },
          queryRatePerShard(validator.proposals, 'content'),
        ),
      ],
    },
    {
      title: 'Certificates',
      panels: [
        plotPanel(
          {
            title: 'Time to a certificate, p50',
            description: shard.certificateP50.help,
            histogram: validator.certificateSeconds,
            unit: 's',
          },
          queryPerShard(selectRecordedSeries(shard.certificateP50), 'certificate'),
        ),
        plotPanel(
          {
            title: 'Time to a certificate, p99',
            description: shard.certificateP99.help,
            histogram: validator.certificateSeconds,
            unit: 's',
          },
          queryPerShard(selectRecordedSeries(shard.certificateP99), 'certificate'),
        ),
        plotPanel(
          {
            title: 'Consensus step time',
            description: `${validator.stepSeconds.help} Mean.`,
            unit: 's',
          },
          queryMeanPerValidator(validator.stepSeconds),
        ),
        plotPanel(
          {
            title: 'Own batches waiting',
            description: validator.batchesWaiting.help,
            unit: countUnit('batches'),
          },
          queryPerValidator(selectMetric(validator.batchesWaiting)),
        ),
      ],
    },
    {
      title: 'Anomalies',
      isDetail: true,
      panels: [
        plotPanel(
          {
            title: 'Peer messages refused',
            description: validator.refusedMessages.help,
            unit: countUnit('messages/s'),
          },
          queryRatePerShard(validator.refusedMessages, 'message'),
        ),
        plotPanel(
          {
            title: 'Evidence of misbehaviour',
            description: validator.evidence.help,
            unit: 'short',
          },
          queryPerValidator(`increase(${selectMetric(validator.evidence)}[$__rate_interval])`),
        ),
        plotPanel(
          { title: 'Clock offset', description: instance.clockOffset.help, unit: 's' },
          queryPerValidator(selectRecordedSeries(instance.clockOffset)),
        ),
        plotPanel(
          { title: 'State mismatch', description: shard.disagreement.help, unit: 'short' },
          queryPerShard(selectRecordedSeries(shard.disagreement)),
        ),
      ],
    },
  ],
}
