# Load for the testnet of testnet.yaml: kubectl create -f examples/loadtest.yaml
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata:
  name: light
spec:
  testnet: demo
  workload: { crossShard: 30% }
  arrivals:
    schedule: [{ rate: 20, for: 10s }]
  criteria: { lostMax: 0 }
  resources:
    requests: { cpu: 100m, memory: 192Mi }
    limits: { cpu: '1', memory: 1Gi }
