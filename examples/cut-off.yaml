# Cuts Europe off for a minute under load, in the testnet of clouds.yaml. Create it in the hub.
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata:
  name: cut-off
spec:
  testnet: clouds
  workload: { crossShard: 30% }
  arrivals:
    schedule: [{ rate: 200, for: 3m }]
  faults:
    - { action: partition, selector: { clusters: [gcp-europe-west4] }, at: 1m, for: 1m }
  criteria: { lostMax: 0 }
