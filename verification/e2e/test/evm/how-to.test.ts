import { LocalTestnet } from '@shardnet/cli/testing'
import assert from 'node:assert/strict'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { allTypedIn, assertShows, type Typed, typedInBlock } from '../../docs/console-block.ts'
import { CALLS_PAGE, CONTRACTS_PAGE, EthereumProject } from '../../ethereum/ethereum-project.ts'
import { openTab, untilShown } from '../../suites/page/open-page.ts'

const ROOT = join(import.meta.dirname, '../../../..')
const SHOWN_URL = 'http://127.0.0.1:7400'

/** A user's shell in a new project. `type` runs a command of a page, and checks its answer. */
async function openShell(context: TestContext) {
  const testnet = LocalTestnet.forTest(context)
  const project = await EthereumProject.create(testnet.home, testnet.env)
  const variables: Record<string, string> = {}
  const type = async ({ command, answer }: Typed): Promise<string> => {
    const name = /^export (\w+)=/.exec(command)?.[1]
    if (name !== undefined) {
      // Another testnet on this machine may have the port.
      const local = command.replace(SHOWN_URL, (await testnet.status()).url ?? '')
      variables[name] = await project.run(`${local}\nprintf %s "$${name}"`, variables)
      return ''
    }
    const output = await project.run(`${command} 2>&1`, variables)
    context.diagnostic(`$ ${command}\n${output}`)
    if (answer.startsWith(SHOWN_URL)) assert.match(output, /^http\S+=0x[\da-f]{64}$/m)
    else if (answer.includes('…')) assertShows(output, { command, answer })
    else assert.equal(output.trim(), answer, command)
    return output
  }
  return { project, variables, type }
}

test('the commands of the how-to page about contracts succeed and print what it shows', async (context) => {
  const { type } = await openShell(context)
  const commands = allTypedIn(CONTRACTS_PAGE)
  assert.ok(commands.length > 10)
  for (const typed of commands) await type(typed)
})

test('in the how-to page about calls, every token arrives once, and the page says what it quotes', async (context) => {
  const { page, complaints } = await openTab(context)
  const { project, variables, type } = await openShell(context)
  cpSync(join(ROOT, 'contracts/src/token.sol'), join(project.folder, 'src/token.sol'))
  variables['FOUNDRY_REMAPPINGS'] = `@openzeppelin/=${ROOT}/node_modules/@openzeppelin/`
  const steps = [...CALLS_PAGE.matchAll(/^```console\n(.*?)^```|^> ([^\n]+)|^## Clean up/gms)]
  assert.ok(steps.length > 10)
  for (const [, block, quotation] of steps) {
    for (const typed of typedInBlock(block ?? '')) {
      const link = /^http\S+\?q=\w+$/m.exec(await type(typed))?.[0]
      if (link !== undefined) await page.goto(link)
    }
    if (quotation !== undefined) await untilShown(page, '.call', quotation)
    else if (block === undefined)
      context.diagnostic(await project.run('node clients/deliveries.js', variables))
  }
  assert.deepEqual(complaints, [])
})
