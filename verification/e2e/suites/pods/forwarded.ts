import { RpcClient } from '@shardnet/client/rpc'
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { until } from '@shardnet/node/until'
import { MAX_MS, NAMESPACE, type PodFixture } from './pod-fixture.ts'

/** A `kubectl` that runs until it is disposed of. */
export interface Running extends Disposable {
  /** What it has printed so far. */
  readonly text: () => string
}

/** Starts a `kubectl` that does not end by itself, such as one with `--watch`. */
export function runningKubectl({ cluster }: PodFixture, ...words: readonly string[]): Running {
  const child = spawn(join(cluster.tools, 'kubectl'), ['--namespace', NAMESPACE, ...words], {
    env: cluster.environment(),
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  let text = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (part: string) => (text += part))
  return { text: () => text, [Symbol.dispose]: () => void child.kill() }
}

/** A client of one pod or Service, through `kubectl port-forward`; by default on a free port. */
export async function forwarded(
  fixture: PodFixture,
  pod: string,
  localPort = '',
): Promise<Disposable & { readonly address: string; readonly client: RpcClient }> {
  const forward = runningKubectl(fixture, 'port-forward', pod, `${localPort}:8080`)
  const address = () => /127\.0\.0\.1:\d+/.exec(forward.text())?.[0]
  await until(`a port to ${pod}`, () => address() !== undefined, {
    withinMs: MAX_MS,
    explain: forward.text,
  })
  return { ...forward, address: address() ?? '', client: new RpcClient(address() ?? '') }
}
