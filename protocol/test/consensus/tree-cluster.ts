import type { ReplicaOptions } from '../../src/consensus/parameters.ts'
import { Cluster } from './cluster.ts'

/** What one member did: messages in and out, signatures that it added up, sums that it checked. */
export interface Work {
  messages: number
  added: number
  checked: number
}

/** A cluster with another network delay or a forced tree, which counts signature work by seat. */
export function createCluster(
  size: number,
  { networkDelayMs, ...forced }: { readonly networkDelayMs: number; readonly hasTree?: boolean },
): { cluster: Cluster; workOf: (seat: number) => Work } {
  const works = new Map<number, Work>()
  const workOf = (seat: number): Work => {
    const work = works.get(seat) ?? { messages: 0, added: 0, checked: 0 }
    works.set(seat, work)
    return work
  }
  class Counting extends Cluster {
    override optionsOf(self: number): ReplicaOptions {
      const { crypto: port, timing, ...options } = super.optionsOf(self)
      const crypto: typeof port = {
        ...port,
        aggregate: (signatures) => {
          workOf(self).added += signatures.length
          return port.aggregate(signatures)
        },
        verifyAggregate: (...signed) => {
          workOf(self).checked++
          return port.verifyAggregate(...signed)
        },
      }
      return { ...options, testing: forced, crypto, timing: { ...timing, networkDelayMs } }
    }
  }
  return { cluster: new Counting(size, 1), workOf }
}
