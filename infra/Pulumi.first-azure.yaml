# A first stack on Azure. Copy it to Pulumi.NAME.yaml, and set owner and subscription.
config:
  shardnet:owner: your-name
  # The cloud ends the machines then; another value extends it.
  shardnet:expires: 8h
  shardnet:apiAllowedCidrs: [my-address]
  shardnet:testnet: { name: demo, shards: 2, validatorsPerShard: 4, storage: { size: 1Gi } }
  shardnet:load: { workload: { crossShard: 30% }, arrivals: { schedule: [{ rate: 50, for: 5m }] } }
  # With the system pool, each validator of a shard has its own machine.
  shardnet:clouds:
    - {
        cloud: azure,
        subscription: 00000000-0000-0000-0000-000000000000,
        region: eastus,
        machines: 2,
        machineType: Standard_D4s_v6,
      }
