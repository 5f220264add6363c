# Four signers of Clique on geth 1.13, the last that has it: shardnet start examples/geth.yaml
apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata: { name: geth }
spec:
  shards: 1
  validatorsPerShard: 4
  program:
    chain: { kind: evm }
    tolerates: third # Every signer counts the same.
    ports: { rpc: 18545, peers: [18546], step: 10 }
    env: { PROGRAM: geth }
    setup: |
      for i in $(seq 0 $((VALIDATORS - 1))); do
        $PROGRAM account new --datadir "$NET/$i" --lightkdf --password /dev/null
      done
      signers=$(ls "$NET"/*/keystore/* | sed 's/.*--//' | sort | tr -d '\n')
      cat > "$NET/genesis.json" <<END
      { "config": { "chainId": 4242, "clique": { "period": 2, "epoch": 30000 },
          "homesteadBlock": 0, "eip150Block": 0, "eip155Block": 0, "eip158Block": 0,
          "byzantiumBlock": 0, "constantinopleBlock": 0, "petersburgBlock": 0,
          "istanbulBlock": 0, "berlinBlock": 0, "londonBlock": 0 },
        "difficulty": "1", "gasLimit": "30000000",
        "extraData": "0x$(printf '%064d%s%0130d' 0 "$signers" 0)",
        "alloc": { "$FUNDER": { "balance": "1000000000000000000000000" } } }
      END
      for i in $(seq 0 $((VALIDATORS - 1))); do
        $PROGRAM init --datadir "$NET/$i" "$NET/genesis.json"
        $PROGRAM console --datadir "$NET/$i" --networkid 4242 --nodiscover --nat none --ipcdisable \
          --port 0 --authrpc.port 0 --exec admin.nodeInfo.enode > "$NET/$i/enode"
        sed "s/@.*/@127.0.0.1:$((18546 + 10 * i))\",/" "$NET/$i/enode" >> "$NET/peers"
      done
      printf '[Node.P2P]\nStaticNodes = [%s]\n' "$(cat "$NET/peers")" > "$NET/config.toml"
    start: |
      signer=0x$(ls "$DIR/keystore" | sed 's/.*--//')
      exec $PROGRAM --datadir "$DIR" --config "$NET/config.toml" --networkid 4242 --syncmode full \
        --nodiscover --nat none --ipcdisable --authrpc.port 0 --port $((18546 + 10 * INDEX)) \
        --http --http.port $((18545 + 10 * INDEX)) \
        --mine --miner.etherbase $signer --unlock $signer --password /dev/null --allow-insecure-unlock
---
apiVersion: shardnet.dev/v1alpha1
kind: LoadTest
metadata: { name: cut }
spec:
  testnet: geth
  arrivals: { schedule: [{ rate: 20, for: 60s }] }
  faults:
    - { action: partition, selector: { validators: [3] }, at: 20s, for: 15s }
