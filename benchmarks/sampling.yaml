# The protocol values and the rate for each shard of 2018.yaml, at a size that takes minutes to
# simulate whole.
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata: { name: sampling }
spec:
  shards: 21
  validatorsPerShard: 100
  protocol: { blockIntervalMs: 925, batchAgeMs: 463, networkDelayMs: 232, viewTimeoutMs: 9250 }
  simulation: { delayMs: 50 }
---
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata: { name: sampling }
spec:
  testnet: sampling
  workload: { crossShard: 50% }
  entries: 4
  arrivals: { schedule: [{ rate: 22500, for: 30s }] }
