import { validator } from '../catalogues.ts'
import { recorded } from '../rules/recording-rules.ts'
import type { Board } from './board.ts'
import { plot } from './panel.ts'
import { from, rate, raw } from './select.ts'

const { instance } = recorded

/**
 * Between validators, and between them and their clients: queues, peers, what the link shaper does.
 */
export const network: Board = {
  uid: 'shardnet-network',
  title: 'Network',
  description: 'Peers, traffic by purpose, queues, injected faults, and the client API.',
  rows: [
    {
      title: 'Peers',
      panels: [
        plot(
          { title: 'Connected peers', description: validator.peersConnected.help, unit: 'short' },
          {
            expression: raw(validator.peersConnected),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          {
            title: 'Unauthenticated peers and broken streams',
            description: `${validator.connectionsRefused.help} Streams: ${validator.streamsRefused.help}`,
            unit: 'cps',
          },
          {
            expression: `sum by (generation, shard) (${rate(raw(validator.connectionsRefused))})`,
            legend: 'g{{generation}} shard {{shard}} connections',
          },
          {
            expression: `sum by (generation, shard, purpose) (${rate(raw(validator.streamsRefused))})`,
            legend: 'g{{generation}} shard {{shard}} streams {{purpose}}',
          },
        ),
      ],
    },
    {
      title: 'Traffic',
      panels: [
        plot(
          { title: 'Sent, by purpose', description: validator.bytesSent.help, unit: 'Bps' },
          {
            expression: `sum by (generation, shard, purpose) (${rate(raw(validator.bytesSent))})`,
            legend: 'g{{generation}} shard {{shard}} {{purpose}}',
          },
        ),
        plot(
          { title: 'Received, by purpose', description: validator.bytesReceived.help, unit: 'Bps' },
          {
            expression: `sum by (generation, shard, purpose) (${rate(raw(validator.bytesReceived))})`,
            legend: 'g{{generation}} shard {{shard}} {{purpose}}',
          },
        ),
        plot(
          { title: 'Frames sent', description: validator.framesSent.help, unit: 'pps' },
          {
            expression: `sum by (generation, shard, purpose) (${rate(raw(validator.framesSent))})`,
            legend: 'g{{generation}} shard {{shard}} {{purpose}}',
          },
        ),
        plot(
          { title: 'Frames received', description: validator.framesReceived.help, unit: 'pps' },
          {
            expression: `sum by (generation, shard, purpose) (${rate(raw(validator.framesReceived))})`,
            legend: 'g{{generation}} shard {{shard}} {{purpose}}',
          },
        ),
      ],
    },
    {
      title: 'Queues and faults',
      panels: [
        plot(
          { title: 'Send queues', description: validator.queuedBytes.help, unit: 'bytes' },
          {
            expression: raw(validator.queuedBytes),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          { title: 'Stalled streams', description: validator.streamsStalled.help, unit: 'cps' },
          {
            expression: `sum by (generation, shard, purpose) (${rate(raw(validator.streamsStalled))})`,
            legend: 'g{{generation}} shard {{shard}} {{purpose}}',
          },
        ),
        plot(
          {
            title: 'Dropped: queue full',
            description: instance.droppedFrames.help,
            unit: 'pps',
          },
          {
            expression: from(instance.droppedFrames),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          {
            title: 'Injected link rules',
            description: validator.linkRules.help,
            unit: 'short',
          },
          {
            expression: raw(validator.linkRules),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          {
            title: 'Frames shaped',
            description: validator.framesShaped.help,
            unit: 'pps',
          },
          {
            expression: `sum by (generation, shard, direction, verdict) (${rate(raw(validator.framesShaped))})`,
            legend: 'g{{generation}} shard {{shard}} {{direction}} {{verdict}}',
          },
        ),
      ],
    },
    {
      title: 'Clients',
      panels: [
        plot(
          { title: 'Connections', description: validator.rpcConnections.help, unit: 'short' },
          {
            expression: `sum by (generation, shard, kind) (${raw(validator.rpcConnections)})`,
            legend: 'g{{generation}} shard {{shard}} {{kind}}',
          },
        ),
        plot(
          {
            title: 'Transactions refused as busy',
            description: instance.turnedAway.help,
            unit: 'cps',
          },
          {
            expression: from(instance.turnedAway),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          {
            title: 'Transactions waiting for a batch',
            description: validator.pendingTransactions.help,
            unit: 'short',
          },
          {
            expression: raw(validator.pendingTransactions),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          { title: 'JSON-RPC calls', description: validator.rpcRequests.help, unit: 'reqps' },
          {
            expression: `sum by (generation, shard, outcome) (${rate(raw(validator.rpcRequests))})`,
            legend: 'g{{generation}} shard {{shard}} {{outcome}}',
          },
        ),
        plot(
          {
            title: 'Clients disconnected',
            description: validator.rpcDisconnects.help,
            unit: 'cps',
          },
          {
            expression: `sum by (generation, shard, reason) (${rate(raw(validator.rpcDisconnects))})`,
            legend: 'g{{generation}} shard {{shard}} {{reason}}',
          },
        ),
        plot(
          {
            title: 'Signatures checked',
            description: validator.signaturesChecked.help,
            unit: 'cps',
          },
          {
            expression: `sum by (generation, shard, verdict) (${rate(raw(validator.signaturesChecked))})`,
            legend: 'g{{generation}} shard {{shard}} {{verdict}}',
          },
        ),
      ],
    },
  ],
}
