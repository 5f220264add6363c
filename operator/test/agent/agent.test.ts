import { until } from '@shardnet/node/until'
import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { describe, test } from 'node:test'
import { setTimeout as delay } from 'node:timers/promises'
import { dialTunnel } from '../../src/agent/tunnel.ts'
import { createAgentNetwork, KEY } from './agent-network.ts'

const listMarks = (log: string) => log.match(/(?<=^# shardnet: \S+ ).*/gm)
/** Whether a promise is still open after a time in which loopback carries anything. */
const isHeld = async (promise: Promise<unknown>) =>
  (await Promise.race([promise, delay(300, 'held')])) === 'held'

describe('an agent', { concurrency: true }, () => {
  test('carries a program’s bytes to its peer, under the rules of either end', async (context) => {
    const { start } = await createAgentNetwork(context)
    const first = start(0)
    const second = start(1)
    await Promise.all([first.ready(), second.ready()])
    const cut = { peers: 'all', isPartitioned: true, forMs: 60_000 } as const
    await second.admin.putLinks([{ ...cut, id: 'early' }])
    assert.deepEqual((await second.client.call('state')).idleRules, ['early'])
    await second.admin.clearLinks()
    const long = 'x'.repeat(3_000_000)
    assert.equal(await first.echo(1, long), long)
    for (const { admin } of [first, second]) {
      for (const direction of ['inbound', 'outbound'] as const) {
        await admin.putLinks([{ ...cut, id: 'cut', direction }])
        const echo = first.echo(1, 'late')
        assert.ok(await isHeld(echo), direction)
        await admin.putLinks([{ ...cut, id: 'cut', direction, forMs: 1 }])
        assert.equal(await echo, 'late')
      }
    }
    await second.admin.putLinks([{ id: 'slow', peers: 'all', latencyMs: 400, forMs: 60_000 }])
    assert.ok(await isHeld(first.echo(1, 'slow')))
    const { heard, idleRules, bypasses } = await second.client.call('state')
    assert.deepEqual([heard, idleRules, bypasses], [[0], ['early'], []])
  })

  test('takes no tunnel of another key, generation or validator', async (context) => {
    const agent = (await createAgentNetwork(context)).start(0)
    await agent.ready()
    const to = { validator: 0, address: `${agent.host}:9000` }
    const control = { kind: 'control' } as const
    await assert.rejects(dialTunnel({ ...KEY, key: 'cd' }, to, control))
    await assert.rejects(dialTunnel({ ...KEY, generation: 2 }, to, control))
    await assert.rejects(dialTunnel(KEY, { ...to, validator: 1 }, control))
    const toOtherPort = await dialTunnel(KEY, to, { kind: 'peer', from: 1, port: 7_000 })
    assert.deepEqual(await toOtherPort.toArray().catch(() => []), [])
    toOtherPort.destroy()
  })

  test('kills and pauses its program for a fault, and says so', async (context) => {
    const { start } = await createAgentNetwork(context)
    const agent = start(0)
    const peer = start(1)
    await Promise.all([agent.ready(), peer.ready()])
    assert.deepEqual(await agent.admin.hold('down', 60_000), { isRunning: false })
    assert.equal((await agent.rpc.status()).notReady, 'a fault keeps it down')
    await agent.admin.release('down')
    await agent.admin.hold('short', 1)
    await until('an echo', async () => (await peer.echo(0, 'up').catch(() => '')) === 'up')
    const run = ['validator 0 starts', 'SIGKILL (kill)', 'ended with SIGKILL']
    assert.deepEqual(listMarks(await agent.readLog()), [...run, ...run, 'validator 0 starts'])
    await agent.admin.pause(1_500)
    await until('the pause', async () => (await agent.rpc.status()).notReadyCode !== null)
    const echo = peer.echo(0, 'late')
    assert.ok(await isHeld(echo))
    assert.equal(await echo, 'late')
  })

  test('keeps data, log and upgrades for the next pod, but yields to an edit', async (context) => {
    const { start, write } = await createAgentNetwork(context)
    const first = start(0)
    await first.ready()
    write('activations', 'closed')
    await first.client.call('upgrade', { env: { RELEASE: 'new' } })
    await until('the upgrade', async () => (await first.readLog()).includes('release new'))
    await first.end('shutdown')
    assert.match(first.printed(), /key of 0\nrelease old\n[^]*release new\n/)
    first.client.close()
    const second = start(0)
    await second.ready()
    await second.end()
    const third = start(0, { RELEASE: 'edited' })
    await third.ready()
    const releases = (await third.readLog()).match(/(?<=^release ).*/gm)
    assert.deepEqual(releases, ['old', 'new', 'new', 'edited'])
    const { runs } = await third.client.call('state')
    assert.deepEqual(
      runs.map(({ stop }) => stop?.cause),
      ['upgrade', 'shutdown', 'kill', undefined],
    )
    await third.end()
    rmSync(third.data, { recursive: true })
    await assert.rejects(start(0).ended, /Its disk is empty, and it has run before/)
  })

  test('ends if its script does before it was ready, and later only reports it', async (context) => {
    const broken = await createAgentNetwork(context, { script: 'echo no such flag; exit 3' })
    await assert.rejects(broken.start(0).ended, /start ended with exit code 3 and "no such flag"/)
    const script = `${process.execPath} -e 'net.createServer(() => setTimeout(process.exit, 200, 4)).listen(7000, "'$HOSTS'0")'`
    const agent = (await createAgentNetwork(context, { script })).start(0)
    const findReason = async () => (await agent.rpc.status().catch(() => null))?.notReady ?? ''
    await until('the exit', async () => (await findReason()).includes('ended with exit code 4'))
    assert.equal(await Promise.race([agent.ended, delay(1_500, 'runs')]), 'runs')
    assert.equal((await agent.client.call('state')).runs.length, 1)
  })

  test('masks what it quotes or hands to a load, also the texts of the setup', async (context) => {
    const print = 'echo "$PIN $(cat "$NET/token")"'
    const script = `${print}; printf '%0142d\\n' 0; exit 3`
    const broken = (await createAgentNetwork(context, { script })).start(0, { PIN: 'open sesame' })
    await assert.rejects(broken.ended, /exit code 3 and "…N\*{7} \*{16} \| 0+"/)
    const listen = `${process.execPath} -e 'net.createServer().listen(7000, "'$HOSTS'0")'`
    const own = { script: `${print}; exec ${listen}`, check: `${print}; exit 1` }
    const agent = (await createAgentNetwork(context, own)).start(0, { PIN: 'open sesame' })
    await agent.ready()
    assert.match((await agent.client.call('check')).log, /^\$PIN\*{7} \*{16}$/m)
    await agent.client.call('upgrade', { env: { PIN: 'open barley now' } })
    const listLines = async () => (await agent.readLog()).match(/^[^#\n].*/gm) ?? []
    await until('the upgrade', async () => (await listLines()).length === 2)
    const masks = ['$PIN*******', '$PIN***********'].map((pin) => `${pin} ${'*'.repeat(16)}`)
    assert.deepEqual(await listLines(), masks)
  })

  test('runs the check against all validators, and exports a validator’s metrics', async (context) => {
    const probe =
      'new URL(process.argv[2]); net.connect(u.port, u.hostname).end("0hello").pipe(process.stdout)'
    const check = `${process.execPath} -e 'const u = ${probe}' $ENDPOINTS; exit 5`
    const { start } = await createAgentNetwork(context, { check })
    const agent = start(0)
    const peer = start(1)
    await Promise.all([agent.ready(), peer.ready()])
    const { end, log } = await agent.client.call('check')
    assert.deepEqual([end, log.split('\n').at(-1)], [5, 'hello'])
    const { text } = await peer.rpc.get('/metrics')
    assert.match(text, /^shardnet_network_sent_bytes_total\{.*validator="1".*\} 5$/m)
    assert.match(text, /^shardnet_program_idle\{.*\} 1$/m)
  })
})
