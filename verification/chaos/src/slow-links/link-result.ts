/** What the scenario `slow-links` saw while it measured. */
export interface LinkFacts {
  /** The share of its rate that each validator's uplink carried. */
  readonly uplinkShares: readonly number[]
  /** The share of the uplinks that one copy of each committed payload for each peer needs. */
  readonly committedShare: number
  /** Since the validators started. */
  readonly stalledStreams: number
  /** Connections that were opened under load, each in place of one that broke. */
  readonly reconnections: number
}

const MEAN_SHARE_MIN = 0.8
/** The client draws its validators at random, so their uplinks differ in a short run. */
const UPLINK_SHARE_MIN = 0.7
/** Full links that commit less than this are full of repetitions. */
const COMMITTED_SHARE_MIN = 0.5

/** `missing` says why the run does not count. */
export function checkLinks(facts: LinkFacts): { violations: string[]; missing: string[] } {
  const { uplinkShares, committedShare, stalledStreams, reconnections } = facts
  const missing = uplinkShares.flatMap((share, validator) =>
    share < UPLINK_SHARE_MIN
      ? [`the uplink of validator ${validator} carried ${percent(share)}`]
      : [],
  )
  const mean = uplinkShares.reduce((sum, share) => sum + share, 0) / uplinkShares.length
  if (mean < MEAN_SHARE_MIN) missing.push(`the uplinks carried ${percent(mean)} on average`)
  const violations: string[] = []
  if (stalledStreams > 0) violations.push(`${stalledStreams} streams stalled`)
  if (reconnections > 0) violations.push(`${reconnections} connections were opened anew`)
  if (committedShare < COMMITTED_SHARE_MIN)
    missing.push(`committed payloads need only ${percent(committedShare)} of the uplinks`)
  return { violations, missing }
}

/** The facts as one line for the terminal. */
export function linksText(facts: LinkFacts): string {
  const { uplinkShares, committedShare, stalledStreams, reconnections } = facts
  return `The uplinks carried ${uplinkShares.map(percent).join(', ')} of their rate, and committed payloads need ${percent(committedShare)}. ${stalledStreams} streams stalled, ${reconnections} connections were opened anew.`
}

function percent(share: number): string {
  return `${Math.floor(100 * share)} %`
}
