#!/usr/bin/env bash
# forge create and cast take their node from ETH_RPC_URL. forge script ignores that variable: with --broadcast and without --rpc-url it
# runs on an empty chain of its own, sends nothing, and succeeds.
#
# Seen with Foundry 1.7.1: with a closed port in ETH_RPC_URL, forge create exits with 1 and forge script --broadcast with 0.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --prefer-offline --ignore-scripts --no-audit --no-fund @foundry-rs/forge@1.7.1 solc@0.8.39
cat >solc.cjs <<'JS'
#!/usr/bin/env node
if (process.argv.includes('--version')) console.log('Version: 0.8.39')
else console.log(require('solc').compile(require('fs').readFileSync(0, 'utf8')))
JS
chmod +x solc.cjs
mkdir src
cat >src/Deploy.sol <<'SOL'
// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.0;
interface Vm { function broadcast() external; }
contract Empty {}
contract Deploy {
    function run() external {
        Vm(address(uint160(uint256(keccak256("hevm cheat code"))))).broadcast();
        new Empty();
    }
}
SOL
export HOME=$folder FOUNDRY_SOLC=$folder/solc.cjs ETH_RPC_URL=http://127.0.0.1:1
code_of() {
  node_modules/@foundry-rs/forge-*/bin/forge "$@" --broadcast --private-key "0x$(printf '%064d' 1)" >&2 && echo 0 || echo $?
}
seen="$(code_of create Empty) $(code_of script Deploy)"
echo "$seen"
expected='1 0'
[[ "$seen" == "$expected" ]] || { echo "changed: expected $expected"; exit 1; }
