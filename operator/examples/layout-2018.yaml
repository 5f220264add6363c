# The layout of 2018: 8 regions of AWS x 3,000 machines and 3 of Azure x 6,000, 42,000 machines for 41,440 validators in
# 100 shards, 300 s. t3.micro and Standard_B1s stand for the machines of that time. Which regions of Azure they were
# is not known; three on three continents stand for them. The large-scale simulation prices it with --layout.
kind: Layout
name: layout-2018
shards: 100
validators: 41440
for: 300s
committedPerSecond: 118357
crossShard: 0.5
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
