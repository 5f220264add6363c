import * as fc from 'fast-check'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Answer } from '../../src/drivers/chain/chain.ts'
import { Outbox } from '../../src/drivers/chain/outbox.ts'

function outboxOf(senders: number, nonces: number): Outbox {
  const outbox = new Outbox(1, 0)
  for (let nonce = 0; nonce < nonces; nonce++)
    for (let sender = 0; sender < senders; sender++)
      outbox.add({ id: `${sender}/${nonce}`, wire: '', bytes: 0, sender, nonce }, 0, 0)
  return outbox
}

/** Answers the next request; null is a request that fails. */
function answer(outbox: Outbox, kindOf: ((id: string) => Answer['kind']) | null) {
  const request = outbox.take(0, 5)
  const ids = request?.flights.map(({ signed }) => signed.id) ?? []
  const answers = kindOf === null ? [] : ids.map((id) => ({ kind: kindOf(id), text: '' }))
  return { ids, refused: request === null ? 0 : outbox.onAnswers(request, answers).length }
}

test('a refusal ends a transaction only if no node may hold it', () => {
  for (const kind of ['invalid', 'nonceUsed'] as const) {
    assert.equal(answer(outboxOf(1, 1), () => kind).refused, 1)
    for (const before of [null, () => 'other' as const]) {
      const outbox = outboxOf(1, 1)
      answer(outbox, before)
      outbox.wake()
      assert.deepEqual(
        answer(outbox, () => kind),
        { ids: ['0/0'], refused: 0 },
      )
    }
  }
})

test('a stuck sender resends its oldest transaction, and the others if that one had been dropped', () => {
  for (const [kind, others] of [
    ['known', []],
    ['accepted', ['0/1', '0/2']],
  ] as const) {
    const outbox = outboxOf(1, 3)
    answer(outbox, () => 'accepted')
    const rounds = [1, 2, 3].map(() => {
      outbox.onRound()
      return answer(outbox, () => kind).ids
    })
    assert.deepEqual([...rounds, answer(outbox, () => kind).ids], [[], [], ['0/0'], others])
  }
})

test('what an endpoint accepts after its senders have left it goes to the next one too', () => {
  const outbox = outboxOf(1, 1)
  const underWay = outbox.take(0, 5) ?? assert.fail()
  outbox.resendAll(0)
  outbox.onAnswers(underWay, [{ kind: 'accepted' }])
  const next = [1, 2].map(() => answer(outbox, () => 'accepted').ids)
  assert.deepEqual(next, [['0/0'], []])
})

test('whatever a node drops, defers or leaves unanswered, all commit once it behaves', async () => {
  const mishaps = fc.array(fc.constantFrom('drop', 'forget', 'full', 'other', 'silent', 'none'), {
    maxLength: 40,
  })
  await fc.assert(
    fc.property(mishaps, (script) => {
      const outbox = outboxOf(3, 8)
      const pool = new Set<string>()
      const nonces = [0, 0, 0]
      for (let turn = 0; turn < 200; turn++) {
        const mishap = script[turn]
        if (mishap === 'forget') pool.clear()
        const kindOf = (id: string): Answer['kind'] => {
          if (mishap === 'full' || mishap === 'other') return mishap
          if (pool.has(id)) return 'known'
          if (mishap !== 'drop') pool.add(id)
          return 'accepted'
        }
        assert.equal(answer(outbox, mishap === 'silent' ? null : kindOf).refused, 0)
        for (const [sender, nonce] of nonces.entries())
          if (pool.delete(`${sender}/${nonce}`) && outbox.remove(`${sender}/${nonce}`))
            nonces[sender] = nonce + 1
        outbox.onRound()
        outbox.wake()
      }
      assert.deepEqual([nonces, outbox.flights.size], [[8, 8, 8], 0])
    }),
  )
})
