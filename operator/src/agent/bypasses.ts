/**
 * Finds connections that reach a program around its agent. A NetworkPolicy forbids them, but not
 * every cluster enforces one, and no fault would hit them.
 */
import { readTextIfThere } from './place.ts'

const ESTABLISHED = '01'
/** Matches 127.0.0.0/8, also mapped to IPv6, and ::1, as a little-endian kernel prints them. */
const LOOPBACK = /^(?:(?:0{16}FFFF0000)?[\dA-F]{6}7F|0{24}01000000)$/

/** Lists the remote addresses in a table of `/proc/net/tcp` that are connected to these ports. */
export function parseBypasses(table: string, ports: readonly number[]): string[] {
  return table.split('\n').flatMap((line) => {
    const [, local = '', remote = '', state] = line.trim().split(/\s+/)
    const [host = ''] = remote.split(':')
    const port = Number.parseInt(local.split(':')[1] ?? '', 16)
    if (state !== ESTABLISHED || !ports.includes(port) || LOOPBACK.test(host)) return []
    const bytes = Buffer.from(host, 'hex').swap32()
    const isVersion4 = bytes.length === 4 || host.startsWith('0000000000000000FFFF0000')
    return isVersion4 ? bytes.subarray(-4).join('.') : bytes.toHex().replaceAll(/(.{4})\B/g, '$1:')
  })
}

/** Lists the other hosts that are connected to these ports of this pod now. */
export function findBypasses(ports: readonly number[]): string[] {
  return ['tcp', 'tcp6'].flatMap((name) =>
    parseBypasses(readTextIfThere(`/proc/net/${name}`) ?? '', ports),
  )
}
