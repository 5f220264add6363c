import type { CpuProfile } from '../cpu-profile.ts'

/** A box of a flame graph: microseconds of a thread, an area or a function, and of its parts. */
export interface Flame {
  readonly name: string
  microseconds: number
  readonly parts: Map<string, Flame>
}

type Frame = CpuProfile['nodes'][number]['callFrame']

/** The innermost frame whose file or name matches decides the area of a sample. */
const areas: readonly (readonly [RegExp, string])[] = [
  [/\(garbage collector\)/, 'garbage collection'],
  [/client\/bls|signVote/, 'BLS'],
  [/peer-signatures/, 'ed25519 of headers'],
  [/libp2p|as-chacha|host\/network/, 'network'],
  [/src\/ledger|host\/chain/, 'execution'],
  [/state-store|classic-level|host\/snapshot/, 'checkpoints'],
  [/host\/log|src\/log/, 'log'],
  [/\/consensus\//, 'consensus rules'],
  [/host\/batches/, 'admission and batches'],
  [/host\/signatures/, 'signature pool'],
  [/host\/rpc|node_modules\/ws\//, 'client streams'],
  [/metrics|host\/live/, 'metrics'],
]
const REST = 'Node itself'

export function flameOf(name: string, microseconds = 0): Flame {
  return { name, microseconds, parts: new Map() }
}

/**
 * Divides the processor time of a thread by its samples: by area, and in each area by the calls
 * since the thread last entered it. Samples are counted, not timed: a thread that waits for a core
 * gets one sample for the whole wait.
 */
export function flameOfProfile(profile: CpuProfile, name: string, microseconds: number): Flame {
  const stacks = stacksOf(profile)
  const busy = profile.samples
    .map((id) => stacks.get(id) ?? [])
    .filter((stack) => stack.at(-1)?.functionName !== '(idle)')
  const counts = Map.groupBy(busy, (stack) => stack)
  const root = flameOf(name, microseconds)
  for (const [stack, { length }] of counts) {
    let flame = root
    for (const step of pathOf(stack)) {
      const part = flame.parts.get(step) ?? flameOf(step)
      flame.parts.set(step, part)
      part.microseconds += (microseconds * length) / busy.length
      flame = part
    }
  }
  return root
}

/** Widest first. */
export function partsOf({ parts }: Flame): readonly Flame[] {
  return [...parts.values()].toSorted((a, b) => b.microseconds - a.microseconds)
}

/** The frames of each node, outermost first, without the root. */
function stacksOf({ nodes }: CpuProfile): ReadonlyMap<number, readonly Frame[]> {
  const byId = new Map(nodes.map((node) => [node.id, node]))
  const stacks = new Map<number, readonly Frame[]>(nodes.slice(0, 1).map(({ id }) => [id, []]))
  // The loop also visits what it adds.
  for (const [id, stack] of stacks)
    for (const child of byId.get(id)?.children.flatMap((each) => byId.get(each) ?? []) ?? [])
      stacks.set(child.id, [...stack, child.callFrame])
  return stacks
}

function pathOf(stack: readonly Frame[]): readonly string[] {
  const found = stack.map(
    ({ url, functionName }) => areas.find(([mark]) => mark.test(`${url} ${functionName}`))?.[1],
  )
  const area = found.findLast((each) => each !== undefined) ?? REST
  const outside = found.findLastIndex((each) => each !== undefined && each !== area)
  const calls = stack.slice(area === REST ? 0 : found.indexOf(area, outside + 1))
  return [area, ...calls.map(({ functionName }) => functionName).filter((name) => name !== '')]
}
