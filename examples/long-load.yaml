# Load that lasts while the testnet of testnet.yaml is scaled: kubectl create -f examples/long-load.yaml
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata:
  name: long
spec:
  testnet: demo
  workload: { crossShard: 30% }
  arrivals:
    schedule: [{ rate: 20, for: 9m }]
  criteria: { lostMax: 0 }
  resources:
    requests: { cpu: 100m, memory: 192Mi }
    limits: { cpu: '1', memory: 1Gi }
