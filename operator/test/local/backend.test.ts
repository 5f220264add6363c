import assert from 'node:assert/strict'
import { mkdirSync, rmdirSync } from 'node:fs'
import { test } from 'node:test'
import { findFreePorts, testnetFolder } from '../../src/local/index.ts'
import { LocalBackend } from '../../src/local/local-backend.ts'
import { takePortsFrom } from '../../src/local/ports.ts'
import { loadState, newState } from '../../src/local/testnet-state.ts'
import { planTestnet } from '../../src/plan/index.ts'
import { createPlace, smallTestnet } from './local-fixture.ts'

test('no request is planned for an attempt that did not reach the disk', async (context) => {
  const place = await createPlace(context)
  const folder = testnetFolder(place.home, 'record')
  const state = newState(smallTestnet('record'), false, null)
  const backend = new LocalBackend({ ...place, folder, onChange: () => undefined }, state)
  const plan = () => planTestnet(state.document, backend.observe(0), 'local')
  for (const shards of [1, 2]) {
    state.document = smallTestnet('record', { shards })
    for (const action of plan().actions) await backend.carryOut(action)
  }
  const record = { attempt: 1, state: 'running', atAgeMs: 0, revision: 0, timeouts: 0 } as const
  const action = { kind: 'recordAttempt', network: plan().network, record } as const
  const kinds = () => plan().actions.map(({ kind }) => kind)

  mkdirSync(`${folder.stateFile}.new`)
  await assert.rejects(backend.carryOut(action), { code: 'EISDIR' })
  assert.deepEqual(kinds(), [])

  rmdirSync(`${folder.stateFile}.new`)
  await backend.carryOut(action)
  assert.deepEqual(loadState(folder.stateFile)?.generations[1]?.attempt, record)
  assert.deepEqual(kinds(), ['requestDrain'])
})

test('chosen ports leave out those of a generation that is still there', async () => {
  const [port = 0] = await findFreePorts(1, 'ports', new Set())
  assert.deepEqual(await takePortsFrom(port - 2, 1, new Set([port - 2, port - 1, port + 1])), [
    port,
  ])
})
