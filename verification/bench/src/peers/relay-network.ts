import { Tunnels } from '@shardnet/operator/agent'
import { randomBytes } from 'node:crypto'

/** Four relays with the ports of `examples/cometbft.yaml`. Their processes inherit the key. */
export const RELAY = {
  key: (process.env['SHARDNET_RELAY_KEY'] ??= randomBytes(32).toHex()),
  generation: 1,
  validators: 4,
  port: 26_655,
  program: { ports: { rpc: 26_657, peers: [26_656], step: 10 } },
}

export function relayHost(validator: number | string): string {
  return `127.0.1.1${validator}`
}

export function createRelayTunnels(): Tunnels[] {
  return Array.from(
    { length: RELAY.validators },
    (_, validator) => new Tunnels(RELAY, validator, () => `${relayHost(validator)}:${RELAY.port}`),
  )
}
