# The highest rate of one shard of four, and then an overload.
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata: { name: search }
spec:
  shards: 1
---
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata: { name: search }
spec:
  testnet: search
  workload: { crossShard: 0% }
  search: { rateMin: 250, trial: 10s }
  # The audit of millions of transfers takes as long as the search.
  safetyCheck: false
