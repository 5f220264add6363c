import { isIPv4 } from 'node:net'
import { overlap } from '../config/address-blocks.ts'
import { keyOf, type Problem } from '../config/problem.ts'
import { MY_ADDRESS } from '../config/stack-config.ts'
import { fetchText } from '../fetch-text.ts'

/** They answer with the caller's address, and have IPv4 only, as the API servers do. */
const SERVICES = ['https://checkip.amazonaws.com', 'https://api.ipify.org']

/** The blocks that API servers admit, with `my-address` written out. */
export interface AddressCheck {
  readonly problems: readonly Problem[]
  readonly blocks: readonly string[]
}

/** Whether the clusters would admit the machine that creates them. */
export async function checkAddress(
  blocks: readonly string[],
  isSkipped: boolean,
): Promise<AddressCheck> {
  const isAsked = blocks.includes(MY_ADDRESS)
  if (isSkipped && !isAsked) return { problems: [], blocks }
  const refused = (text: string) => ({
    problems: [{ key: keyOf(['apiAllowedCidrs']), text }],
    blocks,
  })
  const found = await publicAddress()
  if (found.kind === 'unasked') {
    const cure = isAsked ? `write it in place of ${MY_ADDRESS}, as A.B.C.D/32, and add` : 'add'
    return refused(
      `this machine’s public address could not be looked up (${found.reason}). To go on, ${cure} address to skipChecks`,
    )
  }
  const own = `${found.address}/32`
  const written = [...new Set(blocks.map((block) => (block === MY_ADDRESS ? own : block)))]
  return written.some((block) => overlap(own, block))
    ? { problems: [], blocks: written }
    : refused(
        `this machine’s address ${found.address} is in none of the blocks, so it could not reach the clusters: add ${MY_ADDRESS} or ${own}. If it reaches them from another address, add address to skipChecks`,
      )
}

type Found =
  | { readonly kind: 'address'; readonly address: string }
  | { readonly kind: 'unasked'; readonly reason: string }

async function publicAddress(): Promise<Found> {
  const reasons: string[] = []
  for (const url of SERVICES.map((each) => new URL(each))) {
    try {
      const address = (await fetchText(url)).trim()
      if (isIPv4(address)) return { kind: 'address', address }
      reasons.push(`${url.host} answers with no IPv4 address`)
    } catch (error) {
      if (!(error instanceof Error)) throw error
      reasons.push(error.message)
    }
  }
  return { kind: 'unasked', reason: reasons.join('; ') }
}
