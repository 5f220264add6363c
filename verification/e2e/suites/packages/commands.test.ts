import { EvmNode } from '@shardnet/bench/peers'
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { after, before, describe, test } from 'node:test'
import { until } from '@shardnet/node/until'
import { loadPageFiles } from '@shardnet/rpc-node/page'
import { prometheusProgram } from '../../monitoring/prometheus-programs.ts'
import { startWithoutNodes } from '../../operator/suite-cluster.ts'
import { UserMachine } from '../../packages/user-machine.ts'

const ROOT = join(import.meta.dirname, '../../../..')
/** What npx would start, without the time that npx takes. */
const BIN = 'node_modules/.bin/shardnet'

describe('every command, installed into a project', () => {
  let user: UserMachine
  let asInstalled: string
  const tried = new Set<string>()
  const line = (words: string): string => {
    tried.add(words.replace(/ .*/, ''))
    return `${BIN} ${words}`
  }
  const prints = async (words: string, expected: RegExp): Promise<string> => {
    const text = await user.must(line(words))
    assert.match(text, expected)
    assert.doesNotMatch(text, /npm (?:start|run)|(?<!npx |kubectl )shardnet (?:up|down|start) /)
    return text
  }
  const packages = () => user.contentsOf(join(user.folder, 'node_modules'))

  before(async () => {
    user = await UserMachine.create()
    await user.must(`npm init --yes && npm install '${user.files.command}'`)
    // The commit of a report is never that of the user's repository.
    await user.must(
      'git init -q && git -c user.name=u -c user.email=u@example.org commit -qm u --allow-empty',
    )
    copyFileSync(join(ROOT, 'examples/testnet.yaml'), join(user.folder, 'testnet.yaml'))
    asInstalled = await packages()
  })
  after(() => user?.remove(BIN))

  test('the commands that need no testnet work', async () => {
    assert.equal(await user.must('npx shardnet --version'), `${user.files.version}\n`)
    await prints('doctor', /^good +signatures \(Ed25519\) +native-/m)
    const forced = await user.must(`SHARDNET_SIGNATURE_KERNEL=webassembly ${BIN} doctor`)
    assert.match(forced, /^good +signatures \(Ed25519\) +webassembly/m)
    await prints('config print testnet.yaml', /accountsPerShard: 1000\b/)
    await prints('committees --shards 112 --faulty 20%', /^Committees of 319 /)
    await prints('completion bash', /complete -F _shardnet shardnet/)
    await prints('report ls', /Try: npx shardnet start$/m)
  })

  test('load sends ERC-20 transfers to anvil and passes', async ({ signal }) => {
    using anvil = await EvmNode.start('anvil', '--block-time 0.5', signal)
    writeFileSync(join(user.folder, 'funder.key'), (await anvil.newFunder()).key)
    const chain = `--chain evm --target ${anvil.url} --key-file funder.key --profile erc20`
    await prints(`load ${chain} --rate 20 --duration 10s --out evm`, /PASSED.*paid\s+back/s)
  })

  test("a path in a script of the project is meant from the project's folder", async () => {
    await user.must('npm pkg set scripts.show="shardnet config print testnet.yaml" && mkdir below')
    assert.match(await user.must('npm run show', join(user.folder, 'below')), /name: demo/)
  })

  test('up --monitor starts a testnet, and the commands that use it work', async (context) => {
    user.provide('prometheus', await prometheusProgram('prometheus'))
    const spec = { shards: 1, protocol: { epochBlocks: 8 } }
    const testnet = {
      apiVersion: 'shardnet.dev/v1alpha1',
      kind: 'Testnet',
      metadata: { name: 'local' },
      spec,
    }
    writeFileSync(join(user.folder, 'local.yaml'), JSON.stringify(testnet))
    const up = spawn(BIN, line('up local.yaml --monitor').split(' ').slice(1), {
      cwd: user.folder,
      env: user.environment,
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    const ended = once(up, 'exit')
    context.after(() => (up.kill(), ended))
    let said = ''
    for await (const each of createInterface(up.stdout)) {
      said += `${each}\n`
      if (each.includes('Prometheus')) break
    }
    const found = (pattern: RegExp) => pattern.exec(said)?.[1] ?? assert.fail(said)
    const status = await user.must(line('status --verbose'))
    const [, networkId, address] =
      /Network id +(\w+).*address (\w+)/s.exec(status) ?? assert.fail(status)
    const genesis = `--genesis ${networkId}`
    await assert.rejects(
      user.must(line('up local.yaml --monitor')),
      /--monitor: expected a testnet that does not run yet/,
    )
    assert.match(
      await textAt(`${found(/Prometheus +(\S+)\/query/)}/api/v1/rules`),
      /ShardnetOperatorDown/,
    )
    const page = `${found(/Page and RPC +(\S+)/)}/`
    assert.match(await textAt(page), /<html/)
    for (const path of loadPageFiles().keys()) await textAt(`${page}${path.slice(1)}`)
    const answer = await fetch(page, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'shardnet_status' }),
    })
    assert.equal(JSON.parse(await answer.text()).result.softwareVersion, user.files.version)

    assert.match(await user.mustMeasure(line('load --out out')), /^Verdict +PASSED/m)
    const own = (await user.must('git rev-parse --short HEAD')).trim()
    const result = readFileSync(join(user.folder, 'out/result.json'), 'utf8')
    assert.match(result, /"commit"/)
    assert.ok(!result.includes(`"${own}`))
    await prints('report show out', /PASSED/)
    await prints('ls', /^local /m)
    await prints('status', /Testnet local/)
    await prints('dump', /^Saved \d+ files/m)
    await user.must(line('profile 0/0 --for 1s --out profiles'))
    assert.match(await user.must('cat profiles/*.cpuprofile'), /"callFrame"/)
    await prints('logs --lines 10000', /signature kernel chosen/)
    const sent = await prints('send --from 0/1 --to 0/2 --amount 5', /\bOK\b/)
    await prints(`transaction ${/(?<=Transaction )[0-9a-f]{64}/.exec(sent)?.[0]}`, /\bOK\b/)
    await prints(`verify account ${address} ${genesis}`, /balance/i)
    await until('the end of the first epoch', () => user.run(line('snapshot export 0/0 state')), {
      holds: ({ text }) => !/has no snapshot/.test(text),
    })
    await prints(`snapshot verify state ${genesis}`, /epoch/i)
    await prints('check', /passed/)
    await prints('balance 0/2', /\d/)
    await prints('scale 2', /2 shards/)
    await prints('fault pause --shard 0 --validator 0 --for 1s', /pause/)
    await prints('down --check', /passed/)
  })

  test('a testnet without a dealer replaces a validator', async (context) => {
    context.after(() => user.run(line('down keys')))
    await user.must(line('up --name keys --detach --shards 2 --set genesis.keys=Distributed'))
    await prints('validator replace 0/1 --name keys', /votes with new keys/)
    await prints('down keys --check', /passed/)
  })

  test('sweep simulates its points, and draws their plots', async () => {
    const text = await prints('sweep --simulate --vary shards=1,2 --rate 10 --duration 6s', /Plots/)
    const page = /^Plots +(.*)/m.exec(text)?.[1] ?? assert.fail(text)
    assert.match(readFileSync(page, 'utf8'), /<svg[^]*mark-symbol/)
  })

  test('the manifest of the size of 2018 is in the package, and is simulated', async () => {
    const words = 'start benchmarks/2018.yaml --simulate --duration 1s --set simulation.drain=1s'
    // So short a run leaves transfers open, and fails.
    const { code, text } = await user.run(`${BIN} ${words} --set criteria.steady=false`)
    assert.equal(code, 1, text)
    assert.match(text, /41,440 validators.*120,000 transfers.*^Verdict/ms)
  })

  test('the commands for a cluster work, also as a plugin of real kubectl', async (context) => {
    const cluster = await startWithoutNodes()
    context.after(() => cluster.stop())
    user.provide('kubectl', join(cluster.tools, 'kubectl'))
    user.provide('kubectl-shardnet', join(user.folder, 'node_modules/.bin/kubectl-shardnet'))
    user.environment['KUBECONFIG'] = cluster.kubeconfig
    await user.must('kubectl create -f testnet.yaml')
    const unseen = await user.run('kubectl shardnet status demo')
    assert.match(`${unseen.code} ${unseen.text}`, /^2 .*No operator has seen .* None is installed/)
    assert.match(await user.must('kubectl shardnet dump demo'), /^Saved \d+ files/m)
    assert.match((await user.run(line('open demo --cluster'))).text, /No operator has seen/)
    const operator = spawn(
      BIN,
      line('operator --image registry.example/shardnet:1').split(' ').slice(1),
      {
        cwd: user.folder,
        env: { ...user.environment, SHARDNET_HTTP_PORT: '0' },
        stdio: ['ignore', 'ignore', 'inherit'],
      },
    )
    const ended = once(operator, 'exit')
    context.after(() => (operator.kill(), ended))
    await until('a Shard of the Testnet', () => user.must('kubectl get shards'), {
      holds: (text) => text.includes('demo-g1-shard-0'),
    })
    await prints('report ls --cluster', /No reports/)
    const { code, text } = await user.run(line('join east --context nowhere'))
    assert.equal(code, 2, text)
    assert.match(text, /nowhere/)
  })

  test('no command is left out, and none has written among the packages', async () => {
    const help = await user.must(`${BIN} --help`)
    const more = /^More commands: (.*)/m.exec(help)?.[1]?.split(', ') ?? assert.fail(help)
    const commands = [...(help.match(/(?<=^ {2})[a-z]+/gm) ?? assert.fail(help)), ...more]
    // global.test.ts has this one.
    assert.deepEqual(
      commands.filter((name) => !tried.has(name)),
      ['start'],
    )
    assert.equal(await packages(), asInstalled)
  })
})

async function textAt(address: string): Promise<string> {
  const response = await fetch(address)
  assert.equal(response.status, 200, address)
  return response.text()
}
