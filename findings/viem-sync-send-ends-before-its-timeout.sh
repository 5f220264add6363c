#!/usr/bin/env bash
# viem 2.58.13: `sendRawTransactionSync({ timeout })` passes the timeout to the node (EIP-7966), but
# the HTTP transport still ends the request after its own default of 10 s. A receipt that arrives
# within the timeout is lost, unless the transport is given a timeout too.
#
# Output seen, with a node that answers after 12 s:
#   default transport: node was told 30000, TimeoutError
#   transport with 30 s: node was told 30000, success
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . viem@2.58.13

cat > run.mjs <<'JS'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { createPublicClient, http } from 'viem'
import { generatePrivateKey, privateKeyToAccount } from 'viem/accounts'

let told
const server = createServer(async (request, response) => {
  const { id, params } = await json(request)
  told = params[1]
  const body = JSON.stringify({ jsonrpc: '2.0', id, result: { status: '0x1', logs: [] } })
  setTimeout(() => response.end(body), 12_000)
}).listen(0, '127.0.0.1')
await once(server, 'listening')

const account = privateKeyToAccount(generatePrivateKey())
const transfer = { chainId: 1337, to: account.address, gas: 21_000n, maxFeePerGas: 1n }
const serializedTransaction = await account.signTransaction(transfer)
for (const [name, options] of [['default transport', {}], ['transport with 30 s', { timeout: 30_000 }]]) {
  const transport = http(`http://127.0.0.1:${server.address().port}`, options)
  const outcome = await createPublicClient({ transport })
    .sendRawTransactionSync({ serializedTransaction, timeout: 30_000 })
    .then(({ status }) => status, (error) => error.name)
  console.log(`${name}: node was told ${told}, ${outcome}`)
}
process.exit(0)
JS

node run.mjs | tee seen
diff seen - <<'OUT'
default transport: node was told 30000, TimeoutError
transport with 30 s: node was told 30000, success
OUT
