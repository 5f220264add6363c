/**
 * A node for the agent's tests. Its peer port echoes. Its RPC port takes a digit, and leads the
 * rest of the connection to that peer.
 */
import { connect, createServer } from 'node:net'

const { INDEX, HOSTS, RELEASE } = process.env
const host = `${HOSTS}${INDEX}`
const options = { allowHalfOpen: true }
const ignore = () => undefined

console.log(`release ${RELEASE}`)
createServer(options, (socket) => void socket.on('error', ignore).pipe(socket)).listen(
  7_001 + 10 * Number(INDEX),
  host,
)
createServer(options, (socket) => {
  socket.on('error', ignore).once('data', (first: Buffer) => {
    const peer = connect({ ...options, host, port: 7_001 + 10 * Number(first.toString()[0]) })
    peer.on('error', () => socket.destroy()).write(first.subarray(1))
    socket.pipe(peer).pipe(socket)
  })
}).listen(7_000 + 10 * Number(INDEX), host)
