import { normalizeRange } from '../../../operator/src/api/schema/address-range.ts'
import { listPublicIpPrefixSizes } from '../clusters/pools.ts'
import { formatConfigKey, type Problem } from './problem.ts'
import {
  clusterNameOf,
  hubNameOf,
  isManagedCloud,
  MY_ADDRESS,
  type StackConfig,
} from './stack-config.ts'

/** The maximum number of CIDR blocks that an API server admits, by cloud. */
const BLOCKS_MAX = { aws: 40, gcp: 50, azure: 200 } as const

/** Private, shared, loopback, link-local and multicast addresses: no caller has one outside. */
const NOT_PUBLIC = [
  '0.0.0.0/8',
  '10.0.0.0/8',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '224.0.0.0/3',
]

/** Parses a CIDR block into its address, as written, and its number of addresses. */
function parseCidr(block: string): { readonly first: number; readonly size: number } {
  const [address = '', length = ''] = block.split('/')
  const first = address.split('.').reduce((sum, byte) => sum * 256 + Number(byte), 0)
  return { first, size: 2 ** (32 - Number(length)) }
}

/** Whether two CIDR blocks have an address in common. */
export function doCidrsOverlap(one: string, other: string): boolean {
  const a = parseCidr(one)
  const b = parseCidr(other)
  return a.first < b.first + b.size && b.first < a.first + a.size
}

/**
 * Returns the problems for which the clouds would refuse `apiAllowedCidrs`: duplicate, misaligned,
 * private or too many blocks.
 */
export function checkAllowedCidrs(config: StackConfig): readonly Problem[] {
  const { apiAllowedCidrs: blocks } = config
  const made = config.clouds.filter(isManagedCloud)
  if (made.length === 0) return []
  const each = blocks.flatMap((block, index) => {
    const text = blocks.indexOf(block) < index ? 'is listed twice' : checkCidr(block)
    return text === null ? [] : [{ key: formatConfigKey(['apiAllowedCidrs', index]), text }]
  })
  const tooMany = made.flatMap((cloud) => {
    const name = clusterNameOf(cloud)
    const ofHub = name === hubNameOf(config) ? 0 : 1
    const ofItsOwn = cloud.cloud === 'azure' ? 1 + listPublicIpPrefixSizes(cloud, config).length : 0
    const most = BLOCKS_MAX[cloud.cloud] - ofHub - ofItsOwn
    const text = `${name} takes at most ${most} blocks: merge some`
    return blocks.length <= most ? [] : [{ key: formatConfigKey(['apiAllowedCidrs']), text }]
  })
  return [...each, ...tooMany]
}

function checkCidr(block: string): string | null {
  if (block === MY_ADDRESS) return null
  const normal = normalizeRange(block)
  if (normal !== block) return `a block begins with its first address: ${normal}`
  const reserved = NOT_PUBLIC.find((each) => doCidrsOverlap(each, block))
  return reserved === undefined
    ? null
    : `has addresses of ${reserved}, which are not public: list your public addresses`
}
