# The layout of the internal testnet of 2018: 41,440 validators on 24,000 + 18,000 machines in 11 regions. Only estimated:
# nobody's quota allows it. Their division into shards is an example. Each region has two clusters,
# since one would have too few NodePorts.
config:
  shardnet:estimateOnly: true
  shardnet:owner: history
  shardnet:apiAllowedCidrs: [my-address]
  shardnet:testnet: { name: year2018, shards: 592, validatorsPerShard: 70 }
  shardnet:clouds:
    - { cloud: aws, name: us-east-1-a, region: us-east-1, machines: 2000, machineType: t3.medium }
    - { cloud: aws, name: us-east-1-b, region: us-east-1, machines: 2000, machineType: t3.medium }
    - { cloud: aws, name: us-east-2-a, region: us-east-2, machines: 2000, machineType: t3.medium }
    - { cloud: aws, name: us-east-2-b, region: us-east-2, machines: 2000, machineType: t3.medium }
    - { cloud: aws, name: us-west-2-a, region: us-west-2, machines: 2000, machineType: t3.medium }
    - { cloud: aws, name: us-west-2-b, region: us-west-2, machines: 2000, machineType: t3.medium }
    - { cloud: aws, name: eu-west-1-a, region: eu-west-1, machines: 2000, machineType: t3.medium }
    - { cloud: aws, name: eu-west-1-b, region: eu-west-1, machines: 2000, machineType: t3.medium }
    - {
        cloud: aws,
        name: eu-central-1-a,
        region: eu-central-1,
        machines: 2000,
        machineType: t3.medium,
      }
    - {
        cloud: aws,
        name: eu-central-1-b,
        region: eu-central-1,
        machines: 2000,
        machineType: t3.medium,
      }
    - {
        cloud: aws,
        name: ap-northeast-1-a,
        region: ap-northeast-1,
        machines: 2000,
        machineType: t3.medium,
      }
    - {
        cloud: aws,
        name: ap-northeast-1-b,
        region: ap-northeast-1,
        machines: 2000,
        machineType: t3.medium,
      }
    - {
        cloud: gcp,
        name: us-central1-a,
        region: us-central1,
        machines: 2000,
        machineType: e2-standard-2,
        project: my-project,
      }
    - {
        cloud: gcp,
        name: us-central1-b,
        region: us-central1,
        machines: 2000,
        machineType: e2-standard-2,
        project: my-project,
      }
    - {
        cloud: gcp,
        name: europe-west4-a,
        region: europe-west4,
        machines: 2000,
        machineType: e2-standard-2,
        project: my-project,
      }
    - {
        cloud: gcp,
        name: europe-west4-b,
        region: europe-west4,
        machines: 2000,
        machineType: e2-standard-2,
        project: my-project,
      }
    - {
        cloud: gcp,
        name: us-east4-a,
        region: us-east4,
        machines: 2000,
        machineType: e2-standard-2,
        project: my-project,
      }
    - {
        cloud: gcp,
        name: us-east4-b,
        region: us-east4,
        machines: 2000,
        machineType: e2-standard-2,
        project: my-project,
      }
    - {
        cloud: azure,
        name: westeurope-a,
        region: westeurope,
        machines: 1500,
        machineType: Standard_D2s_v5,
        subscription: 00000000-0000-0000-0000-000000000000,
      }
    - {
        cloud: azure,
        name: westeurope-b,
        region: westeurope,
        machines: 1500,
        machineType: Standard_D2s_v5,
        subscription: 00000000-0000-0000-0000-000000000000,
      }
    - {
        cloud: azure,
        name: eastus-a,
        region: eastus,
        machines: 1500,
        machineType: Standard_D2s_v5,
        subscription: 00000000-0000-0000-0000-000000000000,
      }
    - {
        cloud: azure,
        name: eastus-b,
        region: eastus,
        machines: 1500,
        machineType: Standard_D2s_v5,
        subscription: 00000000-0000-0000-0000-000000000000,
      }
