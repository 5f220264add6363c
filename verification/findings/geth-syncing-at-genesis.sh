#!/usr/bin/env bash
# A geth that has only its genesis answers `eth_syncing` with an object and not with false, although it has no peer and nothing to
# fetch: its index of transactions counts one block as remaining. The first block ends that. A client that waits for false before it
# sends anything waits for ever on `--dev`, which makes blocks only for transactions.
#
# Seen with v1.17.10: after 10 s at block 0, currentBlock and highestBlock are 0x0 and txIndexRemainingBlocks is 0x1. After a transfer the
# answer is false.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; wait; rm -rf "$folder"' EXIT
cd "$folder"
printf 'module probe\n\ngo 1.27.0\n\ntool github.com/ethereum/go-ethereum/cmd/geth\n\nrequire github.com/ethereum/go-ethereum v1.17.10\n' >go.mod
CGO_ENABLED=0 go build -mod=mod -trimpath -o . github.com/ethereum/go-ethereum/cmd/geth 2>/dev/null
./geth --dev --datadir data --verbosity 0 &
until [[ -S data/geth.ipc ]]; do sleep 0.2; done
ask() { ./geth attach --exec "$1" data/geth.ipc; }
sleep 10
before=$(ask 'var s = eth.syncing; s && [s.currentBlock, s.highestBlock, s.txIndexRemainingBlocks].join()')
ask 'eth.sendTransaction({ from: eth.accounts[0], to: eth.accounts[0] })' >/dev/null
sleep 5
seen="$before then $(ask eth.syncing)"
echo "$seen"
expected='"0,0,1" then false'
[[ "$seen" == "$expected" ]] || { echo "changed: expected $expected"; exit 1; }
