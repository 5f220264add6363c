# Four Ethereum chains on two shards, under transfers of an ERC-20 token.
# Try: npm start -- operator/examples/contracts.yaml
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata:
  name: contracts
spec:
  shards: 2
  genesis:
    evm:
      chains: 4
---
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata:
  name: contracts
spec:
  testnet: contracts
  workload:
    profile: erc20
  arrivals:
    schedule:
      - { rate: 200, for: 30s }
