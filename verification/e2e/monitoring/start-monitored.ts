import { delimiter, dirname, join } from 'node:path'
import { LocalTestnet, type Running } from '@shardnet/cli/testing'
import { PrometheusClient } from './prometheus-client.ts'
import { prometheusProgram } from './prometheus-programs.ts'
import { WatchingPrometheus } from './watching-prometheus.ts'

export type Monitored = Awaited<ReturnType<typeof startMonitored>>

/**
 * Starts a testnet with the Prometheus that `up --monitor` gives to people (`ofPeople`), and a
 * second one with the rules at the short pace (`prometheus`).
 */
export async function startMonitored(name: string, flags: string) {
  const program = await prometheusProgram('prometheus')
  const env = { PATH: [dirname(program), process.env['PATH']].join(delimiter) }
  const testnet = new LocalTestnet({ name, env })
  const up = testnet.start(`up --name ${name} --monitor ${flags}`)
  const loads: Running[] = []
  try {
    const [address] = await up.says(/(?<=Prometheus +)http:\/\/[\d.:]+(?=\/query)/)
    // There `up --monitor` and `load` list what is to be scraped.
    const targets = join((await testnet.status()).folder, 'monitor', 'targets')
    const watching = await WatchingPrometheus.start({
      folder: join(testnet.home, 'watching'),
      targets: {
        'shardnet-validator': join(targets, 'validators.json'),
        'shardnet-rpc-node': join(targets, 'rpc-node.json'),
        'shardnet-load': join(targets, 'load.json'),
        'shardnet-operator': join(targets, 'supervisor.json'),
      },
    })
    return {
      testnet,
      prometheus: watching.client,
      ofPeople: new PrometheusClient(address),
      /** Runs a load beside the test; its exit code says nothing about the monitoring. */
      load(words: string): Running {
        const load = testnet.start(`load --name ${name} --out report-${loads.length} ${words}`)
        loads.push(load)
        return load
      },
      /** Ends loads and faults. */
      async quiet(): Promise<void> {
        await Promise.all(loads.map(interrupt))
        await testnet.expect('fault clear', /^0 /)
      },
      /** Stops all processes. The files stay. */
      async stop(): Promise<void> {
        await Promise.all(loads.map(interrupt))
        await watching.stop()
        await interrupt(up)
      },
    }
  } catch (error) {
    await interrupt(up)
    throw error
  }
}

/** Sends Ctrl-C to a command, and waits until it has exited. */
export async function interrupt({ child, ended }: Running): Promise<void> {
  child.kill('SIGINT')
  await ended
}
