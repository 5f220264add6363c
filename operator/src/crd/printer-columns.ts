import type { V1CustomResourceColumnDefinition } from '@kubernetes/client-node'
import type { Document } from '../api/document.ts'
import type { Wire } from '../api/schema/wire.ts'

/** A column of `kubectl get`. With priority 1 it shows with `-o wide` only. */
export type PrinterColumn = Wire<V1CustomResourceColumnDefinition>

const age: PrinterColumn = { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' }

/**
 * The `kubectl get` column with the time at which an operator last observed the object. kubectl
 * shows its age, which grows while no operator writes.
 */
const observed: PrinterColumn = { name: 'Observed', type: 'date', jsonPath: '.status.observedTime' }

function text(name: string, jsonPath: string): PrinterColumn {
  return { name, type: 'string', jsonPath }
}

function number(name: string, jsonPath: string): PrinterColumn {
  return { name, type: 'integer', jsonPath }
}

function wide(column: PrinterColumn): PrinterColumn {
  return { ...column, priority: 1 }
}

/** Builds the wide column `Message`, which shows the message of the condition of this type. */
function messageColumn(type: string): PrinterColumn {
  return wide(text('Message', `.status.conditions[?(@.type=="${type}")].message`))
}

/** The `kubectl get` columns of each kind, left to right. */
export const columnsOfKind: Readonly<Record<Document['kind'], readonly PrinterColumn[]>> = {
  Testnet: [
    number('Shards', '.spec.shards'),
    number('Validators', '.status.validators'),
    text('Ready', '.status.ready'),
    text('Status', '.status.state'),
    number('TPS', '.status.committedPerSecond'),
    text('P99', '.status.p99'),
    number('Height', '.status.height'),
    text('Cost/h', '.status.costPerHour'),
    observed,
    age,
    wide(number('Generation', '.status.generation')),
    wide(text('Survives', '.status.survives')),
    wide(text('Image', '.status.image')),
    wide(text('Network', '.status.networkId')),
    wide(text('Message', '.status.message')),
  ],
  Shard: [
    text('Testnet', '.spec.testnet'),
    number('Shard', '.spec.shard'),
    text('Cluster', '.spec.cluster'),
    text('Ready', '.status.ready'),
    text('Phase', '.status.phase'),
    number('Height', '.status.height'),
    number('TPS', '.status.committedPerSecond'),
    number('Lag', '.status.lag'),
    observed,
    age,
    wide(number('Generation', '.spec.network.generation')),
    wide(text('P99', '.status.p99')),
    messageColumn('Degraded'),
  ],
  LoadTest: [
    text('Testnet', '.spec.testnet'),
    number('Target/s', '.status.rate'),
    number('Committed/s', '.status.committedPerSecond'),
    text('P50-Inside', '.status.latency.inside.p50'),
    text('P50-Across', '.status.latency.across.p50'),
    text('Status', '.status.state'),
    text('Verdict', '.status.verdict'),
    text('Caveats', '.status.caveats'),
    age,
    wide(text('P50-Deal', '.status.latency.deal.p50')),
    wide(text('P99-Inside', '.status.latency.inside.p99')),
    wide(text('P99-Across', '.status.latency.across.p99')),
    wide(text('P99-Deal', '.status.latency.deal.p99')),
    wide(number('Highest/s', '.status.knee')),
    wide(number('Generators', '.status.generators')),
    wide(text('Result', '.status.result')),
    messageColumn('Succeeded'),
  ],
  Fault: [
    text('Testnet', '.spec.testnet'),
    text('Action', '.spec.action'),
    number('Selected', '.status.selected'),
    number('Hit', '.status.count'),
    text('Status', '.status.state'),
    text('For', '.spec.for'),
    age,
    messageColumn('Succeeded'),
  ],
  Cluster: [
    text('Cloud', '.spec.cloud'),
    text('Region', '.spec.region'),
    text('Ready', '.status.conditions[?(@.type=="Ready")].status'),
    text('Status', '.status.conditions[?(@.type=="Ready")].reason'),
    number('Validators', '.status.validators'),
    number('Capacity', '.spec.capacity.validators'),
    { name: 'Seen', type: 'date', jsonPath: '.status.lastSeenTime' },
    age,
    wide(text('Version', '.status.version')),
    messageColumn('Ready'),
  ],
}
