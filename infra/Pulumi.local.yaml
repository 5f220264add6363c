# The operator, monitoring and a testnet in the cluster of kubectl's current context. See README.md.
config:
  shardnet:testnet: { name: demo, shards: 2, validatorsPerShard: 4 }
  shardnet:clouds:
    - { cloud: existing, name: local }
