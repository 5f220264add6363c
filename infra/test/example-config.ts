/** The day on which configurations are checked. */
export const TODAY = '2026-12-01'

const machines = 3

/** One cluster in each cloud: 3 machines of 8 vCPUs each, and two on spot in that of the hub. */
export const threeClouds = {
  image: 'registry.example/shardnet:1.0',
  // Its values are those of examples, and no registry has its image.
  skipChecks: ['placeholders', 'image', 'address'],
  testnet: { name: 'demo', shards: 4, validatorsPerShard: 7 },
  owner: 'team-a',
  budget: { usd: 500, email: 'sre@example.org' },
  apiAllowedCidrs: ['203.0.113.0/24'],
  clouds: [
    { cloud: 'aws', region: 'us-east-1', machineType: 't3.2xlarge', machines, spotMachines: 2 },
    {
      cloud: 'gcp',
      region: 'europe-west4',
      machineType: 'e2-standard-8',
      project: 'lab-4711',
      billingAccount: '01D2E3-45F6A7-89B0C1',
      machines,
    },
    {
      cloud: 'azure',
      region: 'westeurope',
      machineType: 'Standard_D8s_v5',
      subscription: '5b1c7e2a-93d4-4f60-8a17-c2e9d0b4f638',
      machines,
    },
  ],
}

const names = ['aws-us-east-1', 'gcp-europe-west4', 'azure-westeurope'] as const

/** The same, each with the hub and its spot machines in another cloud. */
export const threeHubs = names.map((hub, hubIndex) => ({
  ...threeClouds,
  hub,
  clouds: threeClouds.clouds.map((cloud, index) => ({
    ...cloud,
    // Spot prices of Azure are not known.
    ...(index === hubIndex ? { spotMachines: 2, spotPricePerHour: 0.1 } : { spotMachines: 0 }),
  })),
}))
