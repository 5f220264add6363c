# The size and the rate of the testnet of 2018, for --simulate. It had 3,000 machines in each of 8
# regions of AWS and 6,000 in each of 3 of Azure. t3.micro and Standard_B1s stand for the machines
# of that time, and three regions on three continents for those of Azure, which are not known.
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata: { name: size-of-2018 }
spec:
  shards: 112
  validatorsPerShard: 370
  protocol: { blockIntervalMs: 925, batchAgeMs: 463, networkDelayMs: 232, viewTimeoutMs: 9250 }
  simulation:
    delayMs: 50
    places:
      - { cloud: aws, region: us-east-1, machineType: t3.micro, machines: 3000 }
      - { cloud: aws, region: us-east-2, machineType: t3.micro, machines: 3000 }
      - { cloud: aws, region: us-west-1, machineType: t3.micro, machines: 3000 }
      - { cloud: aws, region: us-west-2, machineType: t3.micro, machines: 3000 }
      - { cloud: aws, region: eu-west-1, machineType: t3.micro, machines: 3000 }
      - { cloud: aws, region: eu-central-1, machineType: t3.micro, machines: 3000 }
      - { cloud: aws, region: ap-northeast-1, machineType: t3.micro, machines: 3000 }
      - { cloud: aws, region: ap-southeast-1, machineType: t3.micro, machines: 3000 }
      - { cloud: azure, region: eastus, machineType: Standard_B1s, machines: 6000 }
      - { cloud: azure, region: westeurope, machineType: Standard_B1s, machines: 6000 }
      - { cloud: azure, region: southeastasia, machineType: Standard_B1s, machines: 6000 }
---
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata: { name: size-of-2018 }
spec:
  testnet: size-of-2018
  workload: { crossShard: 50% }
  entries: 4
  arrivals: { schedule: [{ rate: 120000, for: 60s }] }
  criteria: { steady: true }
