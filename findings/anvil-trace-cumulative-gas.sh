#!/usr/bin/env bash
# In a trace of callTracer, gasUsed of the top frame is the gas that the transaction used. anvil gives the gas of the block up to and
# with that transaction, so the two agree only for the first one of a block.
#
# Seen with anvil 1.7.1: of two transfers in one block, debug_traceTransaction gives the second 42000, and its receipt 21000.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill "${anvil:-}" 2>/dev/null || true; rm -rf "$folder"' EXIT
cd "$folder"
npm init --yes >/dev/null
npm install --silent --ignore-scripts --no-audit --no-fund @foundry-rs/anvil@1.7.1
touch log
HOME=$folder node_modules/@foundry-rs/anvil-*/bin/anvil --no-mining --port 0 >log &
anvil=$!
until grep -q '^Listening on' log; do kill -0 "$anvil"; sleep 0.2; done
cat >trace.mjs <<'JS'
async function call(method, ...params) {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params })
  const headers = { 'content-type': 'application/json' }
  return (await (await fetch(process.argv[2], { method: 'POST', headers, body })).json()).result
}
const [from, to] = await call('eth_accounts')
const hashes = []
for (const nonce of ['0x0', '0x1']) hashes.push(await call('eth_sendTransaction', { from, to, nonce }))
await call('evm_mine')
for (const hash of hashes) {
  const receipt = await call('eth_getTransactionReceipt', hash)
  const trace = await call('debug_traceTransaction', hash, { tracer: 'callTracer' })
  console.log(`receipt ${Number(receipt.gasUsed)}, trace ${Number(trace.gasUsed)}`)
}
JS
seen=$(node trace.mjs "http://$(sed -n 's/^Listening on //p' log)")
echo "$seen"
expected=$'receipt 21000, trace 21000\nreceipt 21000, trace 42000'
[[ "$seen" == "$expected" ]] || { echo "changed: expected $expected"; exit 1; }
