/** The path of a program's bytes through its agents, for the benchmark that measures it. */
export { PeerLinks } from './peer-links.ts'
export { createTunnelServer } from './tunnel.ts'
export { Tunnels } from './tunnels.ts'
