# 100,640 validators under a tenth more than a million transfers a second, for --simulate.
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata: { name: million }
spec:
  shards: 272
  validatorsPerShard: 370
  protocol: { blockIntervalMs: 925, batchAgeMs: 463, networkDelayMs: 232, viewTimeoutMs: 9250 }
  simulation: { delayMs: 50, warmUp: 40s }
---
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata: { name: million }
spec:
  testnet: million
  workload: { crossShard: 50% }
  entries: 15
  arrivals: { schedule: [{ rate: 1100000, for: 120s }] }
  criteria: { steady: true }
