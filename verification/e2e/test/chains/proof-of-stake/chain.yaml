# Four nodes of a current geth, each with driver.ts in place of a consensus client.
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata: { name: proof-of-stake }
spec:
  shards: 1
  validatorsPerShard: 4
  program:
    chain: { kind: evm }
    tolerates: third
    ports: { rpc: 28545, peers: [28546, 28547], step: 10 }
    env: { PROGRAM: geth, VOTES: 'yes' }
    catchUp: 40s
    setup: |
      cat > "$NET/genesis.json" <<END
      { "config": { "chainId": 4242, "homesteadBlock": 0, "eip150Block": 0, "eip155Block": 0,
          "eip158Block": 0, "byzantiumBlock": 0, "constantinopleBlock": 0, "petersburgBlock": 0,
          "istanbulBlock": 0, "berlinBlock": 0, "londonBlock": 0, "terminalTotalDifficulty": 0,
          "shanghaiTime": 0, "cancunTime": 0,
          "blobSchedule": { "cancun": { "target": 3, "max": 6, "baseFeeUpdateFraction": 3338477 } } },
        "difficulty": "0", "gasLimit": "30000000",
        "alloc": { "$FUNDER": { "balance": "1000000000000000000000000" } } }
      END
      od -An -N32 -tx1 /dev/urandom | tr -d ' \n' > "$NET/jwt"
      for i in $(seq 0 $((VALIDATORS - 1))); do
        $PROGRAM init --datadir "$NET/$i" "$NET/genesis.json"
        $PROGRAM console --datadir "$NET/$i" --networkid 4242 --syncmode full --nodiscover --nat none \
          --ipcdisable --port 0 --authrpc.port 0 --cache 64 --exec admin.nodeInfo.enode > "$NET/$i/enode"
        sed "s/@.*/@127.0.0.1:$((28546 + 10 * i))\",/" "$NET/$i/enode" >> "$NET/peers"
      done
      printf '[Node.P2P]\nStaticNodes = [%s]\n' "$(cat "$NET/peers")" > "$NET/config.toml"
    start: |
      node driver.ts &
      exec $PROGRAM --datadir "$DIR" --config "$NET/config.toml" --networkid 4242 --syncmode full \
        --cache 64 --nodiscover --nat none --ipcdisable --port $((28546 + 10 * INDEX)) \
        --http --http.port $((28545 + 10 * INDEX)) \
        --authrpc.port $((28548 + 10 * INDEX)) --authrpc.jwtsecret "$NET/jwt"
---
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata: { name: load }
spec:
  testnet: proof-of-stake
  arrivals: { schedule: [{ rate: 10, for: 60s }] }
