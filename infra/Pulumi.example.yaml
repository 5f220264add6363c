# One testnet over three clouds. Copy it to Pulumi.NAME.yaml, set what is yours, then: pulumi stack init NAME && pulumi up
config:
  shardnet:owner: your-name
  # The clouds end the machines then; another value extends it.
  shardnet:expires: 8h
  shardnet:apiAllowedCidrs: [my-address]
  shardnet:budget: { usd: 500, email: sre@example.org }
  # Every committee spans the clouds; with `spread: Shards` each stays in one.
  shardnet:testnet: { name: demo, shards: 4, validatorsPerShard: 7, spread: Validators }
  shardnet:clouds:
    - { cloud: aws, region: us-east-1, machines: 3, machineType: t3.2xlarge, spotMachines: 2 }
    - {
        cloud: gcp,
        region: europe-west4,
        machines: 3,
        machineType: e2-standard-8,
        project: my-project,
        billingAccount: 0A0A0A-0B0B0B-0C0C0C,
      }
    - {
        cloud: azure,
        region: swedencentral,
        machines: 3,
        machineType: Standard_D8s_v6,
        subscription: 00000000-0000-0000-0000-000000000000,
      }
