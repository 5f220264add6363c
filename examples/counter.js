// Loads the Counter of `forge init` on every Ethereum chain of a testnet. Copy this file into the
// forge project, run `forge build`, and then: shardnet load --profile ./counter.js
import counter from './out/Counter.sol/Counter.json' with { type: 'json' }

/** @type {import('shardnet/profile').Application} */
export default async ({ chainIds, senders, random, deploy, view }) => {
  const copies = await Promise.all(chainIds.map((_, chain) => deploy(chain, counter)))
  let increments = 0n
  return {
    next: () => ({
      sender: random.below(senders[0].length),
      to: copies[random.below(copies.length)],
      name: 'increment',
      onEnd: (hasSucceeded) => (increments += hasSucceeded ? 1n : 0n),
    }),
    invariant: 'The counters add up to the increments.',
    async check() {
      const numbers = await Promise.all(copies.map((copy) => view(copy, 'number')))
      const sum = numbers.reduce((one, other) => one + other)
      return sum === increments ? { held: 1, broken: [] } : { held: 0, broken: [`sum ${sum}`] }
    },
  }
}
