# Two shards with an Ethereum chain each, under a light load of which half crosses.
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata: { name: calls }
spec:
  shards: 2
  ttl: 15m
  genesis: { evm: { chains: 2 } }
---
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata: { name: calls }
spec:
  testnet: calls
  workload: { profile: token, crossShard: 50% }
  arrivals: { schedule: [{ rate: 20, for: 60s }] }
  criteria: { steady: true }
