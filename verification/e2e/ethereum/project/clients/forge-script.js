// forge script sends its forty transactions at once, so their nonces arrive in any order.
import assert from 'node:assert/strict'
import { execSync } from 'node:child_process'
import { readFileSync } from 'node:fs'

const sh = (command) => execSync(command, { encoding: 'utf8' }).trim()

const flags = '--rpc-url $ETH_RPC_URL --private-key $KEY --broadcast'
sh(`forge script Forty --sig 'run(address,uint256)' $PAYEE $ROUND ${flags}`)
const record = `broadcast/Forty.s.sol/${sh('cast chain-id')}/run-latest.json`
const { transactions, receipts } = JSON.parse(readFileSync(record, 'utf8'))
const [{ transactionType, contractAddress }] = transactions
assert.equal(transactionType, 'CREATE2')
assert.deepEqual(
  receipts.map(({ status }) => status),
  Array(40).fill('0x1'),
)
assert.equal(receipts.flatMap(({ logs }) => logs).length, 39)
assert.equal(sh(`cast call ${contractAddress} 'balanceOf(address)(uint256)' $PAYEE`), '38')
