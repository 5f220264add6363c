/** @type {import('shardnet/profile').Profile} */
export default ({ shards, accountsPerShard, random, options }) => {
  const hot = Number(options.hot ?? 0.2)
  return (timeMs) => ({
    kind: 'transfer',
    from: [random.below(shards), 1 + random.below(accountsPerShard - 1)],
    to: [timeMs > 10_000 && random.chance(hot) ? 0 : random.below(shards), 0],
    amount: 1,
  })
}
