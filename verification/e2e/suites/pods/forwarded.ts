import { RpcClient } from '@shardnet/client/rpc'
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { until } from '@shardnet/node/until'
import { MAX_MS, NAMESPACE, type PodFixture } from './pod-fixture.ts'

const RESTART_AFTER_MS = 1_000

/** A `kubectl` that runs until it is disposed of. */
export interface Running extends Disposable {
  /** What it has printed so far. */
  readonly text: () => string
  /** Calls the listener when the kubectl process has exited. */
  readonly onEnd: (listener: () => void) => void
}

/** Starts a `kubectl` that does not end by itself, such as one with `--watch`. */
export function runningKubectl(
  { cluster, namespace = NAMESPACE }: Pick<PodFixture, 'cluster'> & { readonly namespace?: string },
  ...words: readonly string[]
): Running {
  const child = spawn(join(cluster.tools, 'kubectl'), ['--namespace', namespace, ...words], {
    env: cluster.environment(),
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  let text = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (part: string) => (text += part))
  return {
    text: () => text,
    onEnd: (listener) => void child.on('close', listener),
    [Symbol.dispose]: () => void child.kill(),
  }
}

/**
 * A client of one pod or Service, through `kubectl port-forward`; by default on a free port. When
 * kubectl loses its connection, as it may on a slow testnet, it is started again on the same port.
 */
export async function forwarded(
  fixture: PodFixture,
  pod: string,
  localPort = '',
): Promise<Disposable & { readonly address: string; readonly client: RpcClient }> {
  const start = (port: string): Running => {
    const running = runningKubectl(fixture, 'port-forward', pod, `${port}:8080`)
    running.onEnd(() => {
      if (isDisposed) return
      console.log(`The port-forward to ${pod} ended: ${running.text().slice(-600)}`)
      setTimeout(() => {
        if (!isDisposed) forward = start(portOf(running) || port)
      }, RESTART_AFTER_MS).unref()
    })
    return running
  }
  let forward = start(localPort)
  let isDisposed = false
  const dispose = (): void => {
    isDisposed = true
    forward[Symbol.dispose]()
  }
  await until(`a port to ${pod}`, () => portOf(forward) !== '', {
    withinMs: MAX_MS,
    explain: () => forward.text(),
  }).catch((error: unknown) => {
    dispose()
    throw error
  })
  const address = `127.0.0.1:${portOf(forward)}`
  return { address, client: new RpcClient(address), [Symbol.dispose]: dispose }
}

/** The body at a forwarded URL; null without an answer, as while the port-forward restarts. */
export function textThroughForward(url: string): Promise<string | null> {
  return fetch(url)
    .then((response) => response.text())
    .catch(() => null)
}

/** The local port of a port-forward; empty if it has not listened yet. */
function portOf(forward: Running): string {
  return /Forwarding from 127\.0\.0\.1:(\d+)/.exec(forward.text())?.[1] ?? ''
}
