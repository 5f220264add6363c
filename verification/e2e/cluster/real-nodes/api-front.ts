import { readFileSync } from 'node:fs'
import { createServer, request } from 'node:https'
import { join } from 'node:path'

/**
 * `node api-front.ts CERTIFICATES HOST PORT API_PORT`: passes HTTPS requests on to the API server
 * at HOST, and names their caller. The clouds' API servers know who calls them, whereas behind
 * `relay.ts` every call comes from 127.0.0.1.
 */
const [folder = '', host, port, apiPort] = process.argv.slice(2)
const cert = readFileSync(join(folder, 'apiserver.crt'))
const key = readFileSync(join(folder, 'apiserver.key'))
const server = createServer({ cert, key }, (call, answer) => {
  const headers = { ...call.headers, 'x-forwarded-for': call.socket.remoteAddress }
  const options = { host, port: apiPort, method: call.method, path: call.url, headers, ca: cert }
  const upstream = request(options, (reply) => {
    answer.writeHead(reply.statusCode ?? 502, reply.headers).flushHeaders()
    reply.pipe(answer)
  })
  upstream.on('error', () => answer.destroy())
  answer.on('close', () => upstream.destroy())
  call.pipe(upstream)
})
server.listen(Number(port), host)
process.on('SIGTERM', () => process.exit(0))
