import { LocalTestnet } from '@shardnet/cli/testing'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { allTypedIn, assertShows } from '../../docs/console-block.ts'
import { CONTRACTS_PAGE, EthereumProject } from '../../ethereum/ethereum-project.ts'

const SHOWN_URL = 'http://127.0.0.1:7400'

test('the commands of the how-to page about contracts succeed and print what it shows', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  const project = await EthereumProject.create(testnet.home, testnet.env)
  const commands = allTypedIn(CONTRACTS_PAGE)
  assert.ok(commands.length > 10)
  let exports = ''
  for (const typed of commands) {
    const { command, answer } = typed
    if (command.startsWith('export ')) {
      // Another testnet on this machine may have the port.
      exports += `${command.replace(SHOWN_URL, (await testnet.status()).url ?? '')}\n`
      continue
    }
    const output = await project.run(`${exports}${command} 2>&1`)
    context.diagnostic(`$ ${command}\n${output}`)
    if (answer.includes('…')) assertShows(output, typed)
    else assert.equal(output.trim(), answer, command)
  }
})
