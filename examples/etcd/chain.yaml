# Three members of etcd, loaded through the driver in etcd.js. It needs etcd on the PATH:
#   shardnet start examples/etcd/chain.yaml
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata: { name: etcd }
spec:
  shards: 1
  validatorsPerShard: 3
  program:
    chain: { kind: etcd.js }
    tolerates: minority
    ports: { rpc: 23790, peers: [23791], step: 10 }
    catchUp: 30s
    setup: |
      for i in $(seq 0 $((VALIDATORS - 1))); do
        mkdir "$NET/$i"
        echo "m$i=http://127.0.0.1:$((23791 + 10 * i))"
      done | paste -sd, - > "$NET/peers"
    start: |
      rpc=http://127.0.0.1:$((23790 + 10 * INDEX))
      peer=http://127.0.0.1:$((23791 + 10 * INDEX))
      exec etcd --name m$INDEX --data-dir "$DIR/data" --logger zap --pre-vote \
        --initial-cluster "$(cat "$NET/peers")" \
        --listen-peer-urls $peer --initial-advertise-peer-urls $peer \
        --listen-client-urls $rpc --advertise-client-urls $rpc
---
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata: { name: kill-and-partition }
spec:
  testnet: etcd
  arrivals: { schedule: [{ rate: 20, for: 40s }] }
  faults:
    - { action: kill, selector: { validators: [0] }, at: 8s, for: 3s }
    - { action: partition, selector: { validators: [1] }, at: 18s, for: 6s }
