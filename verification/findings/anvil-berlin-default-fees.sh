#!/usr/bin/env bash
# The fees of eth_sendTransaction are optional: the node fills them in. On a fork before London, anvil fills in those of EIP-1559, and then
# refuses the transaction for having them. The caller has to name a gasPrice.
#
# Seen with anvil 1.7.1 and --hardfork berlin: a transfer with only from, to and value gets "EIP-1559 style fee params (maxFeePerGas or
# maxPriorityFeePerGas) received but they are not supported by the current hardfork". With gasPrice it is accepted.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill "${anvil:-}" 2>/dev/null || true; rm -rf "$folder"' EXIT
cd "$folder"
npm init --yes >/dev/null
npm install --silent --ignore-scripts --no-audit --no-fund @foundry-rs/anvil@1.7.1
touch log
HOME=$folder node_modules/@foundry-rs/anvil-*/bin/anvil --hardfork berlin --port 0 >log &
anvil=$!
until grep -q '^Listening on' log; do kill -0 "$anvil"; sleep 0.2; done
cat >send.mjs <<'JS'
async function call(method, ...params) {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params })
  const headers = { 'content-type': 'application/json' }
  return (await fetch(process.argv[2], { method: 'POST', headers, body })).json()
}
const [from, to] = (await call('eth_accounts')).result
for (const fees of [{}, { gasPrice: (await call('eth_gasPrice')).result }]) {
  const { error } = await call('eth_sendTransaction', { from, to, value: '0x1', ...fees })
  console.log(error?.message.split(' (')[0] ?? 'accepted')
}
JS
seen=$(node send.mjs "http://$(sed -n 's/^Listening on //p' log)")
echo "$seen"
expected=$'EIP-1559 style fee params\naccepted'
[[ "$seen" == "$expected" ]] || { echo "changed: expected $expected"; exit 1; }
