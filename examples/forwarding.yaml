# Bundles are passed on from shard to shard by XOR tables (protocol/docs/routing.md).
#   npm start -- examples/forwarding.yaml
# Without `routing` they go directly, for comparison.
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata:
  name: forwarding
spec:
  shards: 4
  protocol:
    routing: xor
