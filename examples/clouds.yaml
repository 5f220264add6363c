# One testnet over three clouds. On a laptop the same file runs without the clouds.
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata:
  name: clouds
spec:
  image: registry.example/shardnet:1.0
  shards: 4
  validatorsPerShard: 7
  protocol: { viewTimeoutMs: 4000, idleBlockIntervalMs: 1000, networkDelayMs: 250 }
  genesis: { seed: clouds, accountsPerShard: 1000, balance: '1000000' }
  placement:
    spread: Shards
    clusters:
      - { name: aws-us-east-1, weight: 2 }
      - { name: gcp-europe-west4, weight: 1 }
      - { name: azure-westus2, weight: 1 }
  resources:
    requests: { cpu: 500m, memory: 512Mi }
    limits: { memory: 1Gi }
  storage: { size: 10Gi, retention: Delete }
  ttl: 4h
