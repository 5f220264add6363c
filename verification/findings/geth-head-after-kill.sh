#!/usr/bin/env bash
# After an unclean shutdown geth goes back to the last block whose state is on disk, and keeps the later blocks. A fork choice update to
# the last of those is answered VALID, but the head stays where it is, however often it is repeated. It moves only after an update that
# names the present head. A consensus client that trusts VALID leaves the node stuck.
#
# Seen with v1.17.10, five blocks and kill -9: "restarted at 0; VALID at 0; VALID at 0; confirmed, VALID at 5".
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
printf 'module probe\n\ngo 1.27.0\n\ntool github.com/ethereum/go-ethereum/cmd/geth\n\nrequire github.com/ethereum/go-ethereum v1.17.10\n' >go.mod
CGO_ENABLED=0 go build -mod=mod -trimpath -o . github.com/ethereum/go-ethereum/cmd/geth 2>/dev/null
cat >genesis.json <<'JSON'
{ "config": { "chainId": 4242, "homesteadBlock": 0, "eip150Block": 0, "eip155Block": 0, "eip158Block": 0, "byzantiumBlock": 0,
    "constantinopleBlock": 0, "petersburgBlock": 0, "istanbulBlock": 0, "berlinBlock": 0, "londonBlock": 0,
    "terminalTotalDifficulty": 0, "shanghaiTime": 0 },
  "difficulty": "0", "gasLimit": "30000000", "alloc": {} }
JSON
./geth init --datadir data genesis.json 2>/dev/null
cat >probe.mjs <<'JS'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect } from 'node:net'
import { createInterface } from 'node:readline'
import { setTimeout as delay } from 'node:timers/promises'

const ZERO = `0x${'0'.repeat(64)}`
const OWNER = `0x${'1'.repeat(40)}`
async function call(method, ...params) {
  const socket = connect('data/geth.ipc')
  await once(socket, 'connect')
  socket.write(JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }))
  const [line] = await once(createInterface(socket), 'line')
  socket.destroy()
  const { result, error } = JSON.parse(line)
  if (error) throw new Error(error.message)
  return result
}
const readHead = () => call('eth_getBlockByNumber', 'latest', false)
const choose = (headBlockHash, attributes = null) =>
  call('engine_forkchoiceUpdatedV2', { headBlockHash, safeBlockHash: ZERO, finalizedBlockHash: ZERO }, attributes)
async function start() {
  const flags = '--datadir data --networkid 4242 --syncmode full --nodiscover --nat none --port 0 --authrpc.port 0 --cache 64'
  const geth = spawn('./geth', flags.split(' '), { stdio: 'ignore' })
  process.on('exit', () => geth.kill('SIGKILL'))
  while (!(await readHead().catch(() => null))) await delay(200)
  return geth
}

const first = await start()
let { hash } = await readHead()
for (let number = 1; number <= 5; number++) {
  // The withdrawal gives each block a state of its own.
  const withdrawals = [{ index: `0x${number}`, validatorIndex: '0x0', address: OWNER, amount: '0x1' }]
  const { payloadId } = await choose(hash, { timestamp: `0x${number}`, prevRandao: ZERO, suggestedFeeRecipient: OWNER, withdrawals })
  const { executionPayload } = await call('engine_getPayloadV2', payloadId)
  await call('engine_newPayloadV2', executionPayload)
  hash = executionPayload.blockHash
  await choose(hash)
}
// Pushes the blocks out of the database's write buffer, which a kill would lose.
await call('debug_chaindbCompact')
first.kill('SIGKILL')
await once(first, 'exit')
await start()
const rewound = await readHead()
const update = async () => `${(await choose(hash)).payloadStatus.status} at ${Number((await readHead()).number)}`
const seen = [`restarted at ${Number(rewound.number)}`, await update(), await update()]
await choose(rewound.hash)
console.log([...seen, `confirmed, ${await update()}`].join('; '))
process.exit(0)
JS
seen=$(node probe.mjs)
echo "$seen"
expected='restarted at 0; VALID at 0; VALID at 0; confirmed, VALID at 5'
[[ "$seen" == "$expected" ]] || { echo "changed: expected $expected"; exit 1; }
