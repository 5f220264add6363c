# Four validators of CometBFT, which has to be on the PATH: shardnet start examples/cometbft.yaml
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata: { name: cometbft }
spec:
  shards: 1
  validatorsPerShard: 4
  program:
    chain: { kind: cometbft }
    ports: { rpc: 26657, peers: [26656], step: 10 }
    env: { PROGRAM: cometbft, CMT_PROXY_APP: e2e }
    setup: |
      $PROGRAM testnet --v $VALIDATORS --o "$NET" --node-dir-prefix ''
      for i in $(seq 0 $((VALIDATORS - 1))); do
        # With a voting power of 1, a validator that restarts would skip block sync.
        sed -i.old 's/"power": "1"/"power": "10"/' "$NET/$i/config/genesis.json"
        echo "$($PROGRAM show-node-id --home "$NET/$i")@127.0.0.1:$((26656 + 10 * i))"
      done | paste -sd, - > "$NET/peers"
    start: |
      exec $PROGRAM node --home "$DIR" --p2p.persistent_peers "$(cat "$NET/peers")" \
        --p2p.laddr tcp://127.0.0.1:$((26656 + 10 * INDEX)) \
        --rpc.laddr tcp://127.0.0.1:$((26657 + 10 * INDEX))
---
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata: { name: split }
spec:
  testnet: cometbft
  arrivals: { schedule: [{ rate: 50, for: 60s }] }
  faults:
    - { action: partition, selector: { validators: [0, 1] }, at: 20s, for: 15s }
