# One shard of four under a constant load.
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata: { name: latency }
spec:
  shards: 1
  ttl: 15m
---
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata: { name: latency }
spec:
  testnet: latency
  workload: { crossShard: 0% }
  arrivals: { schedule: [{ rate: 100, for: 45s }] }
  criteria: { steady: true }
