# Load for the testnet of cluster.yaml: kubectl create -f operator/examples/load.yaml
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
