# A testnet for a cluster that runs the operator: kubectl create -f examples/testnet.yaml
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata:
  name: demo
spec:
  shards: 2
  validatorsPerShard: 4
  genesis: { seed: demo, accountsPerShard: 1000 }
  resources:
    requests: { cpu: 100m, memory: 192Mi }
    limits: { cpu: '1', memory: 512Mi }
  storage: { size: 1Gi, retention: Delete }
  ttl: 4h
