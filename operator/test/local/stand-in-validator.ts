// A stand-in for node/src/host/main.ts run: the same arguments, files and messages, and nothing
// behind them. If the file `orders` beside its configuration says `die`, it ends at once, saying
// why.
import { existsSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { dirname, join, resolve } from 'node:path'
import { z } from 'zod'

const Config = z.looseObject({
  dataDirectory: z.string(),
  listen: z.looseObject({ http: z.string() }),
})

const [verb, file] = process.argv.slice(2)
if (verb === 'run' && file !== undefined) run(file)
else process.exit(2)

function read(file: string) {
  const config = Config.parse(JSON.parse(readFileSync(file, 'utf8')))
  return { ...config, dataDirectory: resolve(dirname(file), config.dataDirectory) }
}

function run(file: string): void {
  const { dataDirectory, listen } = read(file)
  const orders = join(dirname(file), 'orders')
  const order = existsSync(orders) ? readFileSync(orders, 'utf8') : ''
  process.on('disconnect', () => process.exit(0))
  process.on('SIGTERM', () => process.exit(0))
  if (!existsSync(join(dataDirectory, 'log'))) return fail('it has no activation record')
  if (order === 'die') return fail('it was ordered to')
  console.log(`started ${file}`)
  const [host, port] = listen.http.split(':')
  const server = createServer((_, response) => response.end('stand-in'))
  server.once('error', (error) => fail(error.message))
  server.listen(Number(port), host, () => {
    process.send?.({ kind: 'ready', httpAddress: listen.http, p2pAddress: '' })
  })
}

function fail(message: string): void {
  process.send?.({ kind: 'failed', message }, () => process.exit(3))
}
