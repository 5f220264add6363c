import assert from 'node:assert/strict'
import { chmod, mkdir, writeFile } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { test } from 'node:test'
import { LocalTestnet } from './local-testnet.ts'

const PLACE = '--namespace=nets --context=west --kubeconfig=/config'
const POD = 'shardnet.dev/testnet=demo,app.kubernetes.io/component=validator'

test('the plugin runs kubectl with the given namespace and context', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  // Stands in for kubectl, which needs a cluster: says what it was asked, and knows no testnet
  // "none". The context "bare" is a hub without validators, and "member" has no Testnet.
  const folder = join(testnet.home, 'bin')
  await mkdir(folder)
  const program = `#!/bin/sh
case "$*" in
  */none*) echo "$@"; exit 1;;
  *=none*) ;;
  *clusters\\[*=bare) echo east west;;
  *get\\ pods*=bare | *--output=name*=bare | *--ignore-not-found*=member) ;;
  *get\\ pods*) printf 'first False\\nsecond True\\n';;
  logs*) echo '[pod/first/validator] {"level":30,"time":0,"msg":"ready","a":1}'; echo "$@";;
  *) echo "$@";;
esac
`
  await writeFile(join(folder, 'kubectl'), program)
  await chmod(join(folder, 'kubectl'), 0o755)
  const { PATH = '' } = process.env
  process.env['PATH'] = `${folder}${delimiter}${PATH}`
  context.after(() => (process.env['PATH'] = PATH))
  const run = (...words: readonly string[]) =>
    testnet.run(['kubectl', ...words, '-n', 'nets', '--context', 'west', '--kubeconfig', '/config'])

  const status = await run('status', 'demo')
  assert.equal(status.code, 0, status.errors)
  assert.ok(status.output.startsWith(`get testnets.shardnet.dev/demo ${PLACE}\n`))
  const shards = 'get shards.shardnet.dev --selector=shardnet.dev/testnet=demo'
  assert.ok(status.output.endsWith(`${shards} ${PLACE}\n`))
  const logs = await run('logs', 'demo', '--shard', '1', '--follow')
  assert.ok(logs.output.includes(` logs --selector=${POD},shardnet.dev/shard=1 `), logs.output)
  assert.ok(logs.output.startsWith('1970-01-01T00:00:00.000Z  first  info   ready  a=1\n'))
  const json = await run('logs', 'testnet/demo', '--json')
  assert.match(json.output, /^\{.*"source":"first","level":"info".*\n.*testnet=demo,/)
  const open = await run('open', 'demo', '--port', '9000')
  assert.ok(open.output.endsWith(`port-forward service/demo 9000:8080 ${PLACE}\n`), open.output)

  const none = await run('status', 'none')
  assert.equal(none.code, 3)
  assert.equal(none.output, `get testnets.shardnet.dev/none ${PLACE}\n`, 'nothing else is asked')
  assert.equal((await run('logs', 'demo', '--shard', 'x')).code, 2)

  const runIn = (cluster: string, command: string) =>
    testnet.run(['kubectl', command, 'demo', '--context', cluster])
  const [bareLogs, bareOpen, memberStatus, memberOpen] = await Promise.all([
    runIn('bare', 'logs'),
    runIn('bare', 'open'),
    runIn('member', 'status'),
    runIn('member', 'open'),
  ])
  assert.equal(bareLogs.code, 2)
  assert.match(bareLogs.errors, /No validator of testnet demo .* is in east, west: .* --context/)
  assert.match(bareOpen.output, /port-forward service\/demo 8080:8080/)
  assert.equal(memberStatus.output, `${shards} --context=member\n`)
  assert.match(memberOpen.output, /port-forward pod\/second 8080:8080/)
})
