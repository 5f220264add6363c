# Four Ethereum chains on two shards, under transfers of an ERC-20 token.
# In a cluster: kubectl create -f examples/erc20.yaml
# On this machine: npx shardnet start examples/erc20.yaml
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata:
  name: contracts
spec:
  shards: 2
  genesis:
    evm:
      chains: 4
  resources:
    requests: { cpu: 100m, memory: 512Mi }
    limits: { cpu: '1', memory: 1Gi }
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
  resources:
    requests: { cpu: 100m, memory: 192Mi }
    limits: { cpu: '1', memory: 1Gi }
