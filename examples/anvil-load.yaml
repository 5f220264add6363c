# Transfers on an anvil behind the Service `anvil`, paid from the key in the Secret `funder`:
# shardnet load --cluster examples/anvil-load.yaml
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata: { name: transfers }
spec:
  chain:
    kind: evm
    chainId: '31337'
    endpoints: ['http://anvil:8545']
    funder: { secretKeyRef: { name: funder, key: key } }
    spendMax: 100ether
  generators: 2
  arrivals: { schedule: [{ rate: 200, for: 2m }] }
