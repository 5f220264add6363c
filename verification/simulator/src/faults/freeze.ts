import type { Seat } from '@shardnet/protocol/wire'
import { LinkFault, type Link } from '../world/link-fault.ts'
import type { Machine } from '../world/machine.ts'
import type { Random } from '@shardnet/protocol/primitives'
import { shardsWith, spareOf, type FaultTargets } from './fault-targets.ts'
import { loseDisk } from './folder-faults.ts'

/** What stays wrong with a machine for good while the others have to get on without it. */
const FROZEN_KINDS = ['dead', 'paused', 'deaf', 'mute', 'cut in part'] as const
type FrozenKind = (typeof FROZEN_KINDS)[number]

/**
 * The machines that stay as they are when the faults freeze, after one more fault that has no end
 * where the fault phase left one well: in each shard as many as f allows beside its Byzantine
 * validators and rotten disks. Everybody else is a quorum.
 */
export function freezeMachines(targets: FaultTargets, random: Random): ReadonlySet<Machine> {
  const { machines, checkers, plan } = targets
  const groups = plan.reconfigureEveryMs ? [machines.flat()] : machines
  const frozen = groups.flatMap((ofShard, shard) => {
    const sound = ofShard.filter((one) => !checkers.isImpaired(one))
    return random.sample(sound, spareOf(targets, shard))
  })
  const { lostKeysShare } = plan
  if (lostKeysShare !== undefined) return kill(frozen, lostKeysShare, targets, random)
  for (const machine of frozen) freeze(machine, targets, random)
  return new Set(frozen)
}

/** All die at once. Returns those that stay dead; the others start again with new keys. */
function kill(
  machines: readonly Machine[],
  lostKeysShare: number,
  { checkers, counts }: FaultTargets,
  random: Random,
): ReadonlySet<Machine> {
  const dead = new Set<Machine>()
  for (const machine of machines) {
    if (machine.isUp && random.chance(lostKeysShare)) loseDisk(machine, checkers)
    else {
      if (machine.isUp) machine.crash('power')
      counts.add('frozen: dead')
      dead.add(machine)
    }
  }
  return dead
}

function freeze(machine: Machine, targets: FaultTargets, random: Random): void {
  const { counts, network, plan } = targets
  if (!machine.isUp || machine.isPaused) return counts.add('frozen: already down or paused')
  const kind = random.pick(FROZEN_KINDS)
  if (kind === 'paused') return machine.pause('frozen: paused')
  if (kind === 'dead') {
    counts.add('frozen: dead')
    return machine.crash(random.chance(0.5) ? 'kill' : 'power')
  }
  const { shard, validator } = machine.id
  const others = shardsWith(targets, shard)
    .flatMap((one) =>
      Array.from({ length: plan.size }, (_, other) => ({
        shard: one,
        validator: other,
      })),
    )
    .filter((seat) => seat.shard !== shard || seat.validator !== validator)
  network.impose(new LinkFault(`frozen: ${kind}`, cutLinks(kind, machine.id, others, random)))
}

function cutLinks(
  kind: Exclude<FrozenKind, 'dead' | 'paused'>,
  seat: Seat,
  others: readonly Seat[],
  random: Random,
): Link[] {
  const to = others.map((other): Link => [other, seat])
  const from = others.map((other): Link => [seat, other])
  if (kind === 'deaf') return to
  return kind === 'mute' ? from : [...to, ...from].filter(() => random.chance(0.5))
}
