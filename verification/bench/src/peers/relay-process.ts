/** The relay of one validator's agent, on a loopback address that stands for its pod. */
import { createTunnelServer, PeerLinks } from '@shardnet/operator/agent'
import { once } from 'node:events'
import { createRelayTunnels, RELAY, relayHost } from './relay-network.ts'

const validator = Number(process.argv[2])
const loopback = relayHost(validator)
const links = new PeerLinks({ config: RELAY, validator, loopback })
await links.listen(createRelayTunnels())
const server = createTunnelServer(RELAY, validator, (...tunnel) => links.accept(...tunnel))
await once(server.listen(RELAY.port, loopback), 'listening')
process.on('disconnect', () => process.exit()).send?.('listening')
