# contracts.yaml
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata: { name: demo }
spec:
  shards: 1
  genesis:
    evm: { chains: 2 }
