# A light load, during which `shardnet scale` changes the number of shards.
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata: { name: resharding }
spec:
  shards: 1
  ttl: 15m
---
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata: { name: resharding }
spec:
  testnet: resharding
  workload: { crossShard: 30% }
  arrivals: { schedule: [{ rate: 50, for: 150s }] }
