/**
 * Checks that a driver reads the node that it is asked about. One that answers from its own memory,
 * or turns to another node, would hide a lost write or a dead node. So a second copy of the driver,
 * the witness, has to find a write of the first at the node, and must not find it at an address
 * without a node. The witness ends before the load, and with it whatever that address has upset.
 */
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { RpcError } from '../chain/endpoint.ts'
import type { DriverThread } from './driver-thread.ts'
import { type Rehearsal, retry, type Written } from './rehearsal.ts'

/** The wait for an answer that should not come, as a share of the time for one answer. */
const DECOY_SHARE = 0.1

/** @throws {ChainInputError} if the driver does not read the node at `url`. */
export async function questionWitness(
  witness: DriverThread,
  { id, height }: Written,
  rehearsal: Rehearsal,
): Promise<void> {
  const { endpoint, fail, answerMs } = rehearsal
  const inMemory = 'in a second copy of the driver, which has to read it from the node'
  await retry(rehearsal, async () => {
    const url = endpoint.revealUrl()
    await witness.call('head', url)
    const reply = await witness.call('block', url, height)
    if ('value' in reply && reply.value.ids.includes(id)) return
    const text = 'text' in reply ? reply.text : `block did not list ${id} at height ${height}`
    throw new RpcError('refused', `${endpoint.printable(text)} ${inMemory}`)
  })
  const decoy = createServer((socket) => socket.destroy())
  await once(decoy.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(decoy.address() as AddressInfo).port}`
  const late = delay(DECOY_SHARE * answerMs, null, { ref: false })
  const [head, block] = await Promise.all([
    Promise.race([witness.call('head', url), late]),
    Promise.race([witness.call('block', url, height), late]),
  ])
  decoy.close()
  const elsewhere = 'for an address without a node. It must ask only the node at its url'
  if (head !== null && 'value' in head && head.value >= height)
    throw fail(`head gave ${head.value} ${elsewhere}`)
  if (block !== null && 'value' in block && block.value.ids.includes(id))
    throw fail(`block listed ${id} ${elsewhere}`)
}
