# Made by `npm run generate` from the labels and ports of the pods; do not edit.
jobs:
  - name: shardnet-validator
    match:
      app.kubernetes.io/name: shardnet
      app.kubernetes.io/component: validator
    port: http
    path: /metrics
    hasSampleLimit: true
  - name: shardnet-program
    match:
      shardnet.dev/program: "true"
    port: http
    path: /program/metrics
    hasSampleLimit: false
  - name: shardnet-rpc-node
    match:
      app.kubernetes.io/name: shardnet
      app.kubernetes.io/component: rpc
    port: http
    path: /metrics
    hasSampleLimit: true
  - name: shardnet-load
    match:
      app.kubernetes.io/name: shardnet
      app.kubernetes.io/component: load
    port: metrics
    path: /metrics
    hasSampleLimit: true
  - name: shardnet-operator
    match:
      app.kubernetes.io/name: shardnet-operator
    port: http
    path: /metrics
    hasSampleLimit: false
labels:
  namespace: __meta_kubernetes_namespace
  testnet: __meta_kubernetes_pod_label_shardnet_dev_testnet
  generation: __meta_kubernetes_pod_label_shardnet_dev_generation
  shard: __meta_kubernetes_pod_label_shardnet_dev_shard
  instance: __meta_kubernetes_pod_name
