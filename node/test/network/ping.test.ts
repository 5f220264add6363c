import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { test } from 'node:test'
import { committeesOf, stopAfterTest, TestPeer } from './fixture.ts'

const A = { shard: 0, validator: 0 }
const B = { shard: 0, validator: 1 }

test('a connection that has fallen silent is given up and made anew', async () => {
  const committees = committeesOf(1, 2)
  const a = new TestPeer({ self: A, committees, pingIntervalMs: 100 })
  const b = new TestPeer({ self: B, committees })
  for (const { network } of [a, b]) await network.start()
  const sockets: Socket[] = []
  const relay = createServer((near) => {
    const far = connect(b.network.listenAddress)
    for (const socket of [near, far]) sockets.push(socket.on('error', () => {}))
    near.pipe(far).pipe(near)
  }).listen(0, '127.0.0.1')
  stopAfterTest({
    stop() {
      relay.close()
      for (const socket of sockets) socket.destroy()
    },
  })
  await once(relay, 'listening')
  const { port } = relay.address() as AddressInfo
  a.network.updateAddressBook([{ ...B, address: `127.0.0.1:${port}` }])
  const deliver = async () => {
    const before = b.count('consensus')
    const timer = setInterval(() => a.network.send(B, 'consensus', Uint8Array.of(1)), 20)
    await b.when(() => b.count('consensus') > before).finally(() => clearInterval(timer))
  }
  await deliver()
  const silent = sockets.length
  for (const socket of sockets) socket.unpipe()
  await once(relay, 'connection')
  await deliver()
  assert(sockets.length > silent)
})
