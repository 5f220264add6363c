import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type ClusterStatusReport, reportMemberStatus } from '../../src/testnet/status-report.ts'
import { formatClusterStatus } from '../../src/view/cluster-status-text.ts'

const REPORT: ClusterStatusReport = {
  ...reportMemberStatus('demo', []),
  network: { generation: 1, shards: 5, validatorsPerShard: 4 },
  testnet: {
    clusters: [
      { name: '', validators: 4, readyValidators: 4, reachable: true },
      { name: 'north', validators: 4, readyValidators: 3, reachable: true },
      { name: 'east', validators: 4, readyValidators: 0, reachable: true },
      { name: 'south', validators: 4, reachable: true },
      { name: 'west', validators: 4, reachable: false },
    ],
  },
}

test('status counts the ready validators of a member only if it can be reached and reports', () => {
  const [, clusters = ''] = formatClusterStatus(REPORT, 0).split('Clusters')
  assert.deepEqual(clusters.trim().split(/\n\s*/), [
    'north: 3 of 4 validators are ready',
    'east: 0 of 4 validators are ready',
    'south: does not report',
    'west: cannot be reached',
  ])
})

test('status says nothing about the members while the status of the hub is stale', () => {
  assert.doesNotMatch(formatClusterStatus({ ...REPORT, isStale: true }, 0), /north|south|west/)
})
