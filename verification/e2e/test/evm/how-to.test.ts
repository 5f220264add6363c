import { LocalTestnet } from '@shardnet/cli/testing'
import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { allTypedIn, assertShows, type Typed, typedInBlock } from '../../docs/console-block.ts'
import { CALLS_PAGE, CONTRACTS_PAGE, EthereumProject } from '../../ethereum/ethereum-project.ts'
import { openTab, untilShown } from '../../suites/page/open-page.ts'

const SHOWN_URL = 'http://127.0.0.1:7400'

/** A user's shell in a new project. `type` runs a command of a page, and checks its answer. */
async function openShell(context: TestContext, ...examples: readonly string[]) {
  const testnet = LocalTestnet.forTest(context)
  const project = await EthereumProject.create(testnet.home, testnet.env, examples)
  const variables: Record<string, string> = {}
  const type = async ({ command, answer }: Typed): Promise<string> => {
    const name = /^export (\w+)=/.exec(command)?.[1]
    if (name !== undefined) {
      // Another testnet on this machine may have the port.
      const local = command.replace(SHOWN_URL, (await testnet.status()).url ?? '')
      variables[name] = await project.run(`${local}\nprintf %s "$${name}"`, variables)
      return ''
    }
    // The command ends with 1 for a transaction that has failed or still waits.
    const end = /: (FAILED|WAITING)$/m.test(answer) ? ' || test $? = 1' : ''
    const output = await project.run(`${command} 2>&1${end}`, variables)
    context.diagnostic(`$ ${command}\n${output}`)
    if (answer.includes('…')) assertShows(output, { command, answer })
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
  const { project, variables, type } = await openShell(context, 'calls')
  const steps = [
    ...CALLS_PAGE.matchAll(/^```console\n(.*?)^```|^> ([^\n]+)|^(Run the command)|^## Clean up/gms),
  ]
  assert.ok(steps.length > 10)
  let retry = 'false'
  for (const [, block, quotation, isRetry] of steps) {
    const commands = typedInBlock(block ?? '')
    // Two reshardings are too quick for as many tokens as deliveries.js asks for.
    const again = block?.includes('send-during.sh') ? commands : []
    for (const typed of [...commands, ...again]) {
      const output = await type(typed)
      const hash = /^(?:Page \S+=)?(0x[\da-f]{64})$/m.exec(output)?.[1]
      if (hash !== undefined) await page.goto(`${variables['URL']}/?q=${hash}`)
      retry = /^ +Retry +(.+)/m.exec(output)?.[1] ?? retry
    }
    if (quotation !== undefined) await untilShown(page, '.call', quotation)
    else if (isRetry !== undefined) await project.run(retry, variables)
    else if (block === undefined)
      context.diagnostic(await project.run('node clients/deliveries.js', variables))
  }
  assert.deepEqual(complaints, [])
})
