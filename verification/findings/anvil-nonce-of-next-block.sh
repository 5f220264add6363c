#!/usr/bin/env bash
# The state of a block never changes, so eth_getTransactionCount for block N has one right answer. While anvil mines block N + 1, it can
# answer for block N with the nonce of block N + 1. A client that waits for a nonce to rise has to read it twice.
#
# Seen with anvil 1.7.1 and --no-mining: each block gets one transfer of one account, so its nonce at block N is N. Reads for block N that
# run during evm_mine print "the nonce of the next block" within a few blocks. The same read afterwards prints "the nonce of its block".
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
cat >read.mjs <<'JS'
async function batch(...calls) {
  const body = JSON.stringify(calls.map(([method, ...params], id) => ({ jsonrpc: '2.0', id, method, params })))
  const headers = { 'content-type': 'application/json' }
  return (await (await fetch(process.argv[2], { method: 'POST', headers, body })).json()).map(({ result }) => result)
}
const [[from, to]] = await batch(['eth_accounts'])
for (let block = 0; block < 1000; block++) {
  const read = ['eth_getTransactionCount', from, `0x${block.toString(16)}`]
  const describe = (nonce) => ['the nonce of its block', 'the nonce of the next block'][nonce - block] ?? nonce
  await batch(['eth_sendTransaction', { from, to, value: '0x1' }])
  const reads = () => batch(...Array(100).fill(read))
  const [before, , after] = await Promise.all([reads(), batch(['evm_mine']), reads()])
  const wrong = [...before, ...after].find((nonce) => nonce !== undefined && Number(nonce) !== block)
  if (wrong === undefined) continue
  console.error(`at block ${block}:`)
  console.log(describe(wrong))
  console.log(describe((await batch(read))[0]))
  break
}
JS
seen=$(node read.mjs "http://$(sed -n 's/^Listening on //p' log)")
echo "$seen"
expected=$'the nonce of the next block\nthe nonce of its block'
[[ "$seen" == "$expected" ]] || { echo "changed: expected $expected"; exit 1; }
