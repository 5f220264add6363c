import { randomBytes } from 'node:crypto'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { capture, mustCapture } from '../process/capture.ts'
import type { Processes } from '../process/processes.ts'
import { LAN_ADDRESS, lanNames } from './addresses.ts'

/** Nobody has these addresses: the range is for documentation (RFC 5737). */
const RANGE = '203.0.113'
const ADDRESSES_PER_SITE = 16
const BRIDGE = 'internet'
/** What a machine's way out is called. */
const OUTSIDE = 'wan0'
const FIREWALL = 'CLOUD'

/** A cluster's place in the internet. */
export interface Site {
  readonly internet: Internet
  /** From 0; each has sixteen addresses. */
  readonly index: number
}

/** Where everybody finds a cluster's API server. */
export function apiAddressOf({ index }: Site): string {
  return `${RANGE}.${index * ADDRESSES_PER_SITE + 1}`
}

/** Where everybody finds one of its machines. @param node from 0 */
export function machineAddressOf({ index }: Site, node: number): string {
  return `${RANGE}.${index * ADDRESSES_PER_SITE + 2 + node}`
}

/**
 * A network between clusters of different clouds. Their private addresses are the same, so they
 * reach each other by public ones alone, as far as each cloud's firewall lets them. It is a network
 * namespace of its own; what a user runs at home runs there too.
 */
export class Internet {
  readonly namespace: string
  #links = 0

  private constructor(namespace: string) {
    this.namespace = namespace
  }

  /** @param processes whose folder remembers it: `takeDownNodes` of that folder removes it. */
  static async lay({ folder }: Processes): Promise<Internet> {
    const { namespace } = lanNames(`sn${randomBytes(3).toString('hex')}`)
    await mkdir(folder, { recursive: true })
    await writeFile(join(folder, 'namespaces.json'), JSON.stringify([namespace]))
    await mustCapture('ip', ['netns', 'add', namespace])
    const words = ['-n', namespace]
    await mustCapture('ip', [...words, 'link', 'set', 'lo', 'up'])
    await mustCapture('ip', [...words, 'link', 'add', BRIDGE, 'type', 'bridge'])
    await mustCapture('ip', [...words, 'address', 'add', `${RANGE}.254/24`, 'dev', BRIDGE])
    await mustCapture('ip', [...words, 'link', 'set', BRIDGE, 'up'])
    return new Internet(namespace)
  }

  /** Gives a network namespace a public address. */
  async connect(namespace: string, address: string): Promise<void> {
    const link = `link${this.#links++}`
    const peer = ['peer', 'name', OUTSIDE, 'netns', namespace]
    await mustCapture('ip', ['-n', this.namespace, 'link', 'add', link, 'type', 'veth', ...peer])
    await mustCapture('ip', ['-n', this.namespace, 'link', 'set', link, 'master', BRIDGE, 'up'])
    await mustCapture('ip', ['-n', namespace, 'address', 'add', `${address}/24`, 'dev', OUTSIDE])
    await mustCapture('ip', ['-n', namespace, 'link', 'set', OUTSIDE, 'up'])
  }
}

/** Whether a program in that network namespace can open a connection to `HOST:PORT`. */
export async function canConnect(namespace: string, address: string): Promise<boolean> {
  const open = ['timeout', '10', 'bash', '-c', `exec 3<>/dev/tcp/${address.replace(':', '/')}`]
  return (await capture('nsenter', [`--net=/run/netns/${namespace}`, ...open])).code === 0
}

/** Ports that a firewall lets in, both ends included. */
export interface PortRange {
  readonly from: number
  readonly to: number
}

/**
 * Sets up a machine's outbound path for its pods, and a firewall that denies all inbound traffic.
 * Its own API server is not behind that firewall.
 */
export async function guardMachine(namespace: string, site: Site): Promise<void> {
  await mustCapture('ip', ['-n', namespace, 'route', 'add', apiAddressOf(site), 'via', LAN_ADDRESS])
  const masquerade = ['-t', 'nat', '-A', 'POSTROUTING', '-o', OUTSIDE, '-j', 'MASQUERADE']
  await iptables(namespace, ...masquerade)
  await iptables(namespace, '-t', 'mangle', '-N', FIREWALL)
  const fresh = ['-i', OUTSIDE, '-m', 'conntrack', '--ctstate', 'NEW']
  await iptables(namespace, '-t', 'mangle', '-A', 'PREROUTING', ...fresh, '-j', FIREWALL)
  await openPorts(namespace, [])
}

/** From now on the firewall lets these ports in, and no others. */
export async function openPorts(namespace: string, ranges: readonly PortRange[]): Promise<void> {
  await iptables(namespace, '-t', 'mangle', '-F', FIREWALL)
  for (const { from, to } of ranges) {
    const ports = ['-p', 'tcp', '--dport', `${from}:${to}`]
    await iptables(namespace, '-t', 'mangle', '-A', FIREWALL, ...ports, '-j', 'ACCEPT')
  }
  await iptables(namespace, '-t', 'mangle', '-A', FIREWALL, '-j', 'DROP')
}

/**
 * Drops the connections that a machine and its pods open to the NodePorts of another site, those
 * that are open included. Returns a function that repairs the link.
 */
export async function blockCalls(namespace: string, to: Site): Promise<() => Promise<void>> {
  const site = `${RANGE}.${to.index * ADDRESSES_PER_SITE}/28`
  const calls = ['-p', 'tcp', '--dport', '30000:32767', '-m', 'conntrack', '--ctdir', 'ORIGINAL']
  const rule = ['POSTROUTING', '-o', OUTSIDE, '-d', site, ...calls, '-j', 'DROP']
  await iptables(namespace, '-t', 'mangle', '-A', ...rule)
  return () => iptables(namespace, '-t', 'mangle', '-D', ...rule)
}

/** Replaces a machine's public address, which ends its connections without a word. */
export async function replaceAddress(
  namespace: string,
  old: string,
  address: string,
): Promise<void> {
  // Neighbours still know the old address, and connection tracking would go on forwarding for it.
  await iptables(namespace, '-t', 'mangle', '-I', 'PREROUTING', '-d', old, '-j', 'DROP')
  await mustCapture('ip', ['-n', namespace, '-4', 'address', 'flush', 'dev', OUTSIDE])
  await mustCapture('ip', ['-n', namespace, 'address', 'add', `${address}/24`, 'dev', OUTSIDE])
}

async function iptables(namespace: string, ...words: readonly string[]): Promise<void> {
  await mustCapture('nsenter', [`--net=/run/netns/${namespace}`, 'iptables', '-w', ...words])
}
