# Kills the proposer of each shard of demo: kubectl create -f examples/fault.yaml
apiVersion: shardnet.dev/v1alpha1
kind: Fault
metadata:
  name: proposers
spec:
  testnet: demo
  action: kill
  selector: { role: Proposer }
