# What `npm start` runs, written out. Try: npm start -- examples/local.yaml
# Every field with its default and meaning: npx shardnet config print
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata:
  name: demo
spec:
  shards: 2
  validatorsPerShard: 4
  genesis:
    seed: demo
    accountsPerShard: 10000
    balance: '1000000'
---
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata:
  name: demo
spec:
  testnet: demo
  workload:
    profile: payments
    crossShard: 30%
    accounts: zipf
    seed: 7
  arrivals:
    schedule:
      - { rate: 200, for: 10s }
      - { rate: 500, for: 20s }
  criteria:
    lostMax: 0
