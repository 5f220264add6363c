import { decodeMembershipFile, drawMoves } from '@shardnet/protocol/membership'
import { must } from '@shardnet/protocol/primitives'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import type { Seats } from './observation.ts'
import type { TestnetStatus } from './testnet-status.ts'

/**
 * Who sits where, by the longest file of configurations in the data folders. So it knows the seat
 * of a validator that is down. Validators verify what they store there; this verifies nothing.
 */
export async function loadSeats({ validators }: Pick<TestnetStatus, 'validators'>): Promise<Seats> {
  const chains = await Promise.all(
    validators.map(async ({ dataDirectory }) => {
      // A folder may be new, or wiped at any moment: the others tell.
      const bytes = await readFile(join(dataDirectory, 'configurations')).catch(() => null)
      return bytes === null
        ? []
        : decodeMembershipFile(bytes, crc32).configurations.flatMap(
            ({ header }) => header.executed.roots.next ?? [],
          )
    }),
  )
  const [chain = []] = chains.toSorted((a, b) => b.length - a.length)
  const byId = validators.toSorted((a, b) => a.shard - b.shard || a.validator - b.validator)
  let committees = [...Map.groupBy(byId, ({ shard }) => shard).values()].map((members) =>
    members.map(({ name }) => name),
  )
  let before = committees
  const sizes = committees.map(({ length }) => length)
  for (const configuration of chain) {
    before = committees
    committees = before.map((names) => [...names])
    for (const { from, to } of drawMoves(configuration, sizes))
      must(committees[to.shard], 'a shard')[to.validator] = must(
        before[from.shard]?.[from.validator],
        'a seat is taken',
      )
  }
  return { configuration: chain.length, committees, before }
}
