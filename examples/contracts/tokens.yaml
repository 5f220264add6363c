# tokens.yaml
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata: { name: tokens }
spec:
  testnet: demo
  workload: { profile: erc20 }
  arrivals:
    schedule: [{ rate: 10, for: 30s }]
