import assert from 'node:assert/strict'
import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { UserMachine } from '../../packages/user-machine.ts'

/** npm clones the last commit, so changes that are not committed are not tested. */
const REPOSITORY = `git+${pathToFileURL(join(import.meta.dirname, '../../../..')).href}`

describe('the command, installed from git', () => {
  let user: UserMachine

  before(async () => (user = await UserMachine.create()))
  after(() => user?.remove('shardnet'))

  test("is a project's dependency, with its library, also after another install", async () => {
    writeFileSync(join(user.folder, 'package.json'), '{}')
    await user.must(`npm install '${REPOSITORY}' && npm install`)
    assert.match(await user.must('npx shardnet report ls'), /Try: npx shardnet start\n$/)
    assert.ok(existsSync(join(user.folder, 'node_modules/shardnet/contracts/src/gateway.sol')))
    const program = `import { launch } from 'shardnet'
      await using testnet = await launch({ shards: 1, mode: 'dense', evm: true })
      console.log((await fetch(testnet.url + '/readyz')).status)`
    writeFileSync(join(user.folder, 'own.mjs'), program)
    assert.equal(await user.must('node own.mjs'), '200\n')
  })

  test('is a global command, which runs a testnet under load', async () => {
    assert.doesNotMatch(await user.must(`npm install --global '${REPOSITORY}'`), /TAR_ENTRY/)
    assert.deepEqual(readdirSync(join(user.prefix, 'lib/node_modules')), ['shardnet'])
    assert.match(await user.must('kubectl-shardnet logs --help'), /^Usage: shardnet logs /)
    const text = await user.mustMeasure('shardnet start --shards 1')
    assert.match(text, /^Verdict +PASSED.*^Safety +passed.*To remove it: shardnet /ms)
  })
})
