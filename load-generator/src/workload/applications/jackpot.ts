import artefact from '@shardnet/contracts/jackpot.json' with { type: 'json' }
import type { Application, Call } from '../api/application.ts'
import { Deployment } from './deployment.ts'
import { checkJackpot } from './invariants/jackpot.ts'

const PRICE = 1_000n
const TIMER_SECONDS = 2
const ROUND_SECONDS_MAX = 4
const WITHDRAWALS = 0.05
const GAS = { homeBid: 200_000, remoteBid: 600_000, close: 400_000 }

/**
 * The profile `jackpot`: bids for one pot on chain 0. The share `crossShard` of them comes from the
 * other chains.
 */
export const jackpot: Application = async (context) => {
  const { chainIds, random, crossShard } = context
  const rules = [chainIds[0], TIMER_SECONDS, ROUND_SECONDS_MAX]
  const deployment = await Deployment.create(context, artefact, () => rules)
  await deployment.link()
  let round = 0n
  /**
   * The state of the current `jackpot` round. Players learn from a late bid that it is over, so
   * every round has late bids.
   */
  let state: 'open' | 'over' | 'closing' = 'open'
  const close = (sender: number): Call => {
    state = 'closing'
    const onEnd = (hasSucceeded: boolean) => {
      if (!hasSucceeded) state = 'open'
    }
    return { sender, to: deployment.copyOn(0), name: 'close', gas: GAS.close, onEnd }
  }
  return {
    next() {
      const sender = deployment.anySender()
      if (state === 'over') return close(sender)
      if (random.chance(WITHDRAWALS)) return deployment.withdrawal()
      const chain = random.chance(crossShard) ? 1 + random.below(chainIds.length - 1) : 0
      const gas = chain === 0 ? GAS.homeBid : GAS.remoteBid
      return { sender, to: deployment.copyOn(chain), name: 'bid', args: [round], value: PRICE, gas }
    },
    onLog({ name, args }) {
      if (name === 'Late' && args['round'] === round && state === 'open') state = 'over'
      if (name === 'Won') {
        round = round + 1n
        state = 'open'
      }
    },
    async close() {
      await context.wait(TIMER_SECONDS)
      // It reverts if the last round has no bid.
      await context.send([{ ...close(0), mayRevert: true }])
    },
    invariant:
      'The last bidder in time wins the pot, late bids are paid back, and all ether that was paid in is paid out or held.',
    check: (logs) => checkJackpot(logs, deployment.copies, context),
  }
}
