# The layout of the internal testnet of 2018: 41,440 validators on 24,000 + 18,000 machines in 11 regions. Only estimated:
# nobody's quota allows it. Their division into shards is an example.
config:
  shardnet:estimateOnly: true
  shardnet:owner: history
  shardnet:apiAllowedCidrs: [my-address]
  shardnet:testnet: { name: year2018, shards: 592, validatorsPerShard: 70 }
  shardnet:clouds:
    - { cloud: aws, region: us-east-1, machines: 4000, machineType: t3.medium }
    - { cloud: aws, region: us-east-2, machines: 4000, machineType: t3.medium }
    - { cloud: aws, region: us-west-2, machines: 4000, machineType: t3.medium }
    - { cloud: aws, region: eu-west-1, machines: 4000, machineType: t3.medium }
    - { cloud: aws, region: eu-central-1, machines: 4000, machineType: t3.medium }
    - { cloud: aws, region: ap-northeast-1, machines: 4000, machineType: t3.medium }
    - {
        cloud: gcp,
        region: us-central1,
        machines: 4000,
        machineType: e2-standard-2,
        project: my-project,
      }
    - {
        cloud: gcp,
        region: europe-west4,
        machines: 4000,
        machineType: e2-standard-2,
        project: my-project,
      }
    - {
        cloud: gcp,
        region: us-east4,
        machines: 4000,
        machineType: e2-standard-2,
        project: my-project,
      }
    - {
        cloud: azure,
        region: westeurope,
        machines: 3000,
        machineType: Standard_D2s_v5,
        subscription: 00000000-0000-0000-0000-000000000000,
      }
    - {
        cloud: azure,
        region: eastus,
        machines: 3000,
        machineType: Standard_D2s_v5,
        subscription: 00000000-0000-0000-0000-000000000000,
      }
