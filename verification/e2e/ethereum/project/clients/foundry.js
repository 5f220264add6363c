// forge create, and cast.
import assert from 'node:assert/strict'
import { execSync } from 'node:child_process'

const sh = (command) => execSync(command, { encoding: 'utf8', stdio: 'pipe' }).trim()
const json = (command) => JSON.parse(sh(`${command} --json`))

const { deployedTo: token } = json('forge create Token --private-key $KEY --broadcast')
const transfer = `cast send --private-key $KEY ${token} 'transfer(address,uint256)' $PAYEE`
assert.equal(json(`cast send --private-key $KEY ${token} 'mint()' --legacy`).status, '0x1')
const receipt = json(`${transfer} 7`)
assert.equal(sh(`cast call ${token} 'balanceOf(address)(uint256)' $PAYEE`), '7')
assert.throws(() => sh(`${transfer} 94`), /execution reverted: too few tokens/)
const logs = json(`cast logs --address ${token} --from-block ${Number(receipt.blockNumber)}`)
assert.deepEqual(logs, receipt.logs)
assert.equal(Number(logs[0].data), 7)

// With a gas limit nothing is estimated, so the transaction reverts in a block.
const reverted = sh(`${transfer} 94 --gas-limit 100000 --async`)
assert.match(sh(`cast receipt ${reverted}`), /status +0 \(failed\).*revertReason .*too few tokens/s)
