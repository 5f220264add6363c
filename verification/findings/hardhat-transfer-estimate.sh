#!/usr/bin/env bash
# A plain transfer between two accounts uses exactly 21,000 gas, and geth and anvil estimate that. Hardhat's node estimates one more, so a
# caller that adds a margin to every estimate above 21,000 takes the transfer for a call of a contract.
#
# Seen with Hardhat 3.18.0: eth_estimateGas gives 21001, and the same transfer with a limit of 21,000 succeeds and uses 21000.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
echo '{ "type": "module" }' >package.json
echo 'export default {}' >hardhat.config.js
npm install --silent --ignore-scripts --no-audit --no-fund hardhat@3.18.0
cat >estimate.js <<'JS'
import { network } from 'hardhat'
const { provider } = await network.create()
const call = (method, ...params) => provider.request({ method, params })
const [from, to] = await call('eth_accounts')
const estimate = await call('eth_estimateGas', { from, to, value: '0x1' })
const hash = await call('eth_sendTransaction', { from, to, value: '0x1', gas: '0x5208' })
const { gasUsed, status } = await call('eth_getTransactionReceipt', hash)
console.log([estimate, gasUsed, status].map(Number).join(' '))
JS
seen=$(HOME=$folder node estimate.js)
echo "$seen"
expected='21001 21000 1'
[[ "$seen" == "$expected" ]] || { echo "changed: expected $expected"; exit 1; }
