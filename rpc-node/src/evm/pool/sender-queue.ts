import type { Sender } from './waiting.ts'

/**
 * The senders that have a run to send. The client that has had the least gas is next (start-time
 * fair queueing), and its senders follow each other in the order in which they became ready.
 */
export class SenderQueue {
  readonly #clients = new Map<string, { gas: number; readonly senders: Set<Sender> }>()
  /** The gas that the last client in turn had. A newcomer starts there. */
  #level = 0

  add(client: string, sender: Sender): void {
    const queue = this.#clients.get(client) ?? { gas: this.#level, senders: new Set() }
    this.#clients.set(client, queue)
    queue.senders.add(sender)
  }

  /** The client whose turn it is, with its first sender; null if none waits. */
  peek(): { readonly client: string; readonly sender: Sender } | null {
    let next: { client: string; sender: Sender; gas: number } | null = null
    for (const [client, { gas, senders }] of this.#clients) {
      const [sender] = senders
      if (sender !== undefined && gas < (next?.gas ?? Infinity)) next = { client, sender, gas }
      // A client without senders is remembered while it is ahead, or a pause would reset its gas.
      else if (sender === undefined && gas <= this.#level) this.#clients.delete(client)
    }
    if (next === null) this.#clients.clear()
    else this.#level = next.gas
    return next
  }

  /** Ends the turn that `peek` gave, in which this much gas was sent. */
  take(client: string, sender: Sender, gas: number): void {
    const queue = this.#clients.get(client)
    if (queue?.senders.delete(sender)) queue.gas += gas
  }
}
