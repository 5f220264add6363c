/** @type {import('shardnet/profile').Placement} */
export default ({ transfers, hashOf }) => {
  const shardOf = new Map()
  for (const [from, to] of transfers) {
    // A new address joins the one that it first deals with.
    const shard = shardOf.get(from) ?? shardOf.get(to) ?? hashOf(from)
    for (const address of [from, to]) if (!shardOf.has(address)) shardOf.set(address, shard)
  }
  return shardOf
}
