import assert from 'node:assert/strict'
import { test } from 'node:test'
import { encodePeerMessage, type PeerMessage } from '@shardnet/protocol/wire'
import { createWorld } from '../src/adversary/byzantine-world.ts'
import { fieldName, fieldsOf, withOneField } from '../src/adversary/one-field.ts'
import { Random } from '@shardnet/protocol/primitives'
import { drawWorldPlan, type ByzantineKind } from '../src/world/world-plan.ts'
import { NO_DEALS } from '../src/world/deal-plan.ts'
import { NO_EPOCHS } from '../src/world/epoch-plan.ts'

const WORLDS_MIN = 240
/** More worlds follow while a rare field has not been forged. */
const WORLDS_MAX = 720

function worldOf(seed: number, byzantine: ByzantineKind) {
  return createWorld({
    ...drawWorldPlan(seed, { shards: 2, size: 4, targetHeight: 15 }),
    byzantine,
    // Proposals that carry certificates of skipped views are rare: long fault phases have more of
    // them than many short ones.
    faultPhaseMs: 30_000,
  })
}

/** Fields of a message that can be another one and still be written. */
function writableFieldsOf(message: PeerMessage, random: Random): string[] {
  return fieldsOf(message).flatMap((keys) => {
    const changed = withOneField(message, keys, random)
    if (changed === null) return []
    try {
      encodePeerMessage(changed)
      return [fieldName(message.kind, keys)]
    } catch {
      // What the codec does not write, such as a proposal without a header, no forger can send.
      return []
    }
  })
}

test('forgers change every field of every message, and nobody honest breaks, is blamed or stalls', () => {
  const random = new Random(1, 'fields')
  const expected = new Set<string>()
  const seen = new Map<PeerMessage['kind'], number>()
  const forged = new Set<string>()
  // An honest range stops at the epoch end: one with a filler is invalid before any field changes.
  const ofFillers = new Set(['kind', 'end'].map((field) => `blocks.proposals[].body.mark.${field}`))
  const missed = () => [...expected].filter((name) => !forged.has(name) && !ofFillers.has(name))
  for (let seed = 1; seed <= (missed().length > 0 ? WORLDS_MAX : WORLDS_MIN); seed++) {
    const world = worldOf(seed, 'forgers')
    const send = world.send.bind(world)
    world.send = (from, to, frame) => {
      const decoded = frame.decode()
      if (decoded.kind === 'value') {
        const times = seen.get(decoded.value.kind) ?? 0
        seen.set(decoded.value.kind, times + 1)
        // All of what is rare, and of the rest so much that what may be absent is there at times.
        if (times < 200 || random.chance(0.002))
          for (const name of writableFieldsOf(decoded.value, random)) expected.add(name)
      }
      send(from, to, frame)
    }
    const { violation, faults } = world.run()
    assert.equal(violation, null, `seed ${seed}: ${violation?.invariant} ${violation?.message}`)
    for (const name of Object.keys(faults))
      if (name.startsWith('forged: ')) forged.add(name.slice('forged: '.length))
  }
  assert.equal(seen.size, 28, [...seen.keys()].join())
  assert.deepEqual(missed().sort(), [])
})

test('forgers change every field of a partial, and neither they nor twins break a tree', () => {
  const forged = new Set<string>()
  for (let seed = 1; seed <= 8; seed++) {
    const byzantine = seed % 4 === 0 ? 'twins' : 'forgers'
    const plan = drawWorldPlan(seed, {
      shards: 1,
      size: 7,
      targetHeight: 15,
      hasTree: true,
      byzantine,
    })
    const { violation, faults } = createWorld({ ...plan, hasTableFilling: false }).run()
    assert.equal(violation, null, `seed ${seed}: ${violation?.invariant} ${violation?.message}`)
    for (const name of Object.keys(faults)) forged.add(name)
  }
  const fields = ['kind', 'view', 'value', 'signers', 'signature'].map((name) => `partial.${name}`)
  for (const field of [...fields, 'epoch']) assert(forged.has(`forged: partial.${field}`), field)
})

test('twins among the validators of ordinary worlds break nothing either', () => {
  for (let seed = 1; seed <= 10; seed++)
    assert.equal(worldOf(seed, 'twins').run().violation, null, `seed ${seed}`)
})

test('forgers fill each table of the honest, and honest entries get through', () => {
  // One world without epochs too: their ends empty some tables.
  const full = [{}, { epochs: NO_EPOCHS }].flatMap((changes) => {
    // A wide window between two shards, and balances that last.
    const plan = {
      ...drawWorldPlan(86, { ...changes, deals: NO_DEALS }),
      outboxWindow: 16_384,
      balance: 1_000_000,
    }
    const { violation, faults } = createWorld({ ...plan, hasTableFilling: true }).run()
    assert.equal(violation, null)
    return Object.keys(faults).filter((name) => name.startsWith('table full: '))
  })
  assert.deepEqual([...new Set(full)].sort(), [
    'table full: announcements',
    'table full: bundles',
    'table full: evidence',
    'table full: proposals',
    'table full: votes',
    'table full: wants of a proposal',
  ])
})

test('a forger sends an answer without a field as it is', () => {
  // In this world one hears of empty ranges and repeats them; a seed of the long count found that.
  assert.equal(createWorld(drawWorldPlan(58_601, { deals: NO_DEALS })).run().violation, null)
})
