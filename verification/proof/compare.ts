import {
  type EpochBase,
  VoteRuleChecker,
  type Lineage,
  type RuleRecord,
  VOTE_RULES,
} from '@shardnet/audit'
import { type Hash, Random } from '@shardnet/protocol/primitives'
import { createWorld, drawWorldPlan, type ShardVoteRules, LoneVoter } from '@shardnet/simulator'
import { ProofError, provedRules } from './coq.ts'

const TESTNETS = 10
const LONE_VOTERS = 300
/** Each log is read once at each of these chances that a record or a header is damaged. */
const DAMAGE = [0, 0.01, 0.03, 0.1, 0.3, 0.6]
const KINDS = ['prepare', 'commit', 'skip'] as const

/** One validator's log of one epoch, with its shard's headers of that epoch. */
interface Log {
  readonly base: EpochBase
  readonly headers: ReadonlyMap<Hash, Lineage>
  readonly records: readonly RuleRecord[]
}

/**
 * Hands logs of simulated validators, whole and damaged, to the TypeScript reader and to the one
 * that Coq extracted (`read`, see read_logs.ml).
 * @throws ProofError when they name different rules for a vote, or when no vote broke some rule.
 */
export function compareReaders(
  read: (input: string) => string,
  seed: number,
): { readonly votes: number; readonly refused: number } {
  const random = new Random(seed, 'damage')
  const logs = simulatedLogs(seed).flatMap((log) => DAMAGE.map((at) => damaged(log, at, random)))
  const ours = logs.flatMap(verdictsOf)
  const names = provedRules()
  const proved = read(logs.map(textOf).join('')).split('\n').slice(0, -1)
  if (proved.length !== ours.length)
    throw new ProofError(`the readers saw ${proved.length} and ${ours.length} votes`)
  for (const [index, { vote, rules }] of ours.entries()) {
    const expected = proved[index]?.replace(/\d+/g, (position) => names[Number(position)] ?? '?')
    if (rules.join(' ') === expected) continue
    const verdicts = `the proof names [${expected}], vote-rules.ts [${rules.join(' ')}]`
    throw new ProofError(`seed ${seed}, vote ${index} (${vote}): ${verdicts}`)
  }
  const seen = new Set<string>(ours.flatMap(({ rules }) => rules))
  const unseen = Object.keys(VOTE_RULES).filter((rule) => !seen.has(rule))
  if (unseen.length > 0) throw new ProofError(`no damage broke ${unseen.join(', ')}`)
  return { votes: ours.length, refused: ours.filter(({ rules }) => rules.length > 0).length }
}

function simulatedLogs(seed: number): readonly Log[] {
  const shards: ShardVoteRules[] = []
  for (let at = 0; at < TESTNETS; at++) {
    const world = createWorld(drawWorldPlan(seed * TESTNETS + at))
    world.run()
    shards.push(...world.checkers.logs.votes)
  }
  for (let at = 0; at < LONE_VOTERS; at++)
    shards.push(new LoneVoter(seed * LONE_VOTERS + at).run().votes)
  return shards.flatMap(({ logs }) => logs)
}

/** Records and headers are lost or changed in one field; records also repeat their neighbours. */
function damaged({ base, headers, records }: Log, chance: number, random: Random): Log {
  const near = (value: number, least: number) =>
    Math.max(least, value + random.pick([-2, -1, 1, 2]))
  const hashes = [base.hash, ...headers.keys()]
  const damageHeader = ([hash, header]: [Hash, Lineage]): [Hash, Lineage][] => {
    if (!random.chance(chance)) return [[hash, header]]
    const field = random.pick(['view', 'parentView', 'height', 'parentHash', null] as const)
    if (field === null) return []
    const least = field === 'height' ? base.height : base.view
    const value = field === 'parentHash' ? random.pick(hashes) : near(header[field], least)
    return [[hash, { ...header, [field]: value }]]
  }
  const damageRecord = (one: RuleRecord, at: number): RuleRecord[] => {
    if (!random.chance(chance)) return [one]
    const neighbour = random.pick(records.slice(Math.max(0, at - 10), at + 10))
    if (one.record === 'block' || random.chance(0.4)) return random.pick([[], [one, neighbour]])
    const change = random.pick([
      { view: near(one.view, base.view) },
      { kind: random.pick(KINDS) },
      { value: neighbour.value },
    ])
    return [...(random.chance(0.5) ? [one] : []), { ...one, ...change }]
  }
  return {
    base,
    headers: new Map([...headers].flatMap(damageHeader)),
    records: records.flatMap(damageRecord),
  }
}

function verdictsOf({ base, headers, records }: Log) {
  const reader = new VoteRuleChecker(base, (hash) => headers.get(hash))
  return records.flatMap((next) => {
    const rules = reader.take(next)
    return next.record === 'vote' ? [{ vote: `${next.kind} in view ${next.view}`, rules }] : []
  })
}

/** In the proof's model an epoch begins with block 0, in view 0 and at height 0. */
function textOf({ base, headers, records }: Log): string {
  const numbers = new Map([[base.hash, 0]])
  const numberOf = (hash: Hash) => numbers.get(hash) ?? numbers.set(hash, numbers.size).size - 1
  const lines = ['log']
  for (const [hash, { view, parentHash, parentView, height }] of headers) {
    const own = `${numberOf(hash)} ${view - base.view}`
    const parent = `${numberOf(parentHash)} ${parentView - base.view}`
    lines.push(`header ${own} ${parent} ${height - base.height}`)
  }
  for (const next of records) {
    const statement = next.record === 'block' ? '' : ` ${next.kind} ${next.view - base.view}`
    lines.push(`${next.record}${statement} ${numberOf(next.value)}`)
  }
  return `${lines.join('\n')}\n`
}
