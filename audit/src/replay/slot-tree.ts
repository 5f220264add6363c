import { writeSha256, ZERO_NODE } from '../formats/own-hash.ts'

const SLOTS = 2 ** 16
const NODE_BYTES = 32

/**
 * The 16 levels of the Merkle tree above the accounts' slots, in which an empty subtree is zero.
 * Most of a replay's hashes are made here, so the nodes lie in one array: the root is node 1, and
 * the children of node n are the nodes 2n and 2n + 1, side by side as they are hashed.
 */
export class SlotTree {
  readonly #nodes = new Uint8Array(2 * SLOTS * NODE_BYTES)
  #changed: number[] = []
  #isEmpty = true

  /** Sets the root of a slot's own tree. */
  set(slot: number, root: Uint8Array): void {
    this.#nodes.set(root, (SLOTS + slot) * NODE_BYTES)
    this.#changed.push(SLOTS + slot)
    this.#isEmpty = false
  }

  /** Hashes the nodes above the changed slots again, and returns the root. */
  root(): Uint8Array {
    const nodes = this.#nodes
    const { buffer } = nodes
    // In ascending order, the children of one parent are neighbours.
    let level = Uint32Array.from(this.#changed).sort()
    this.#changed = []
    for (let width = SLOTS; width > 1; width /= 2) {
      let count = 0
      for (const child of level) {
        const parent = child >> 1
        if (count > 0 && level[count - 1] === parent) continue
        level[count++] = parent
        const children = new Uint8Array(buffer, 2 * parent * NODE_BYTES, 2 * NODE_BYTES)
        writeSha256(children, nodes, parent * NODE_BYTES)
      }
      level = level.subarray(0, count)
    }
    return this.#isEmpty ? ZERO_NODE : nodes.slice(NODE_BYTES, 2 * NODE_BYTES)
  }
}
