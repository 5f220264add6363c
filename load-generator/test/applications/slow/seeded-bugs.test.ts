import { compile, sourceOf } from '@shardnet/contracts/compile'
import { must } from '@shardnet/protocol/primitives'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { applications } from '../../../src/workload/applications/table.ts'
import { runInMemory } from '../memory-run.ts'

type Profile = Exclude<keyof typeof applications, 'token'>
/** A text of the contract, its replacement, and what the check must then say. */
type Bug = readonly [string, string, RegExp]

const SIZE = { chains: 3, arrivals: 400, perBlock: 10 }

const BUGS: Record<Profile, Record<string, Bug>> = {
  kitties: {
    'a kitty that moves also stays': [
      'to), kitty);',
      'to), kitty); _mint(address(1), kitty);',
      /is on [23] chains/,
    ],
    'a child has genes of its own': ['(uint128(father) & ~mask)', '~mask', /neither parent/],
    'the seller keeps a sold kitty': [
      'address(this), auction.bidder',
      'address(this), auction.seller',
      /not to its highest bidder/,
    ],
    'a lower bid wins': ['msg.value > auction.price', 'true', /late or too low/],
  },
  jackpot: {
    'the first bidder wins': [
      '(leaderChain, leader) =',
      'if (pot == PRICE) (leaderChain, leader) =',
      /not by its last bidder/,
    ],
    'a bid counts in the next round': ['inRound != round || ', '', /did not arrive once/],
    'a late bid from another chain is kept': [
      'return _pay(chainId, player, PRICE);',
      'return _pay(chainId, player, chainId == home ? PRICE : 0);',
      /has a credit of \d+ wei on chain [12]/,
    ],
  },
  poker: {
    'the lower card wins': ['first > second', 'first < second', /wrong player/],
    'any seed opens a commitment': [
      'keccak256(abi.encode(msg.sender, seed)) == table.commitments[_seat(table)]',
      'true',
      /false seed/,
    ],
    'the silent player wins': ['1 - _seat(table)', '_seat(table)', /wrong player/],
    'the pot stays on the table': ['(Stage.Open, 0)', '(Stage.Open, table.pot)', /has a credit/],
  },
  market: {
    'the last buyer may overdraw the budget': [
      'data.spent + epsilon <= data.budget',
      'data.spent <= data.budget',
      /exceeded the budget/,
    ],
    'an answer is not paid': ['credits[payee] +=', 'credits[payee] =', /has a credit/],
    'the answers are biased': ['query, count);', 'query, count + 4e6);', /not Laplace/],
  },
  access: {
    'a revocation has no effect': ['[reader] = false', '[reader] = true', /without a grant/],
  },
  map: {
    'updates for the west go east': ['_tell(westChain', '_tell(eastChain', /has not kept/],
    'a message is counted twice': ['messages++', 'messages += 2', /has not kept/],
  },
}

const profiles = Object.keys(BUGS) as Profile[]
const bugs = profiles
  .flatMap((profile) => Object.entries(BUGS[profile]).map((bug) => ({ profile, bug })))
  .map((each, index) => ({ ...each, contract: `Bug${index}` }))
const artefacts = compile(
  Object.fromEntries(
    bugs.map(({ profile, bug: [name, [right, wrong]], contract }) => {
      const source = sourceOf(`${profile}.sol`)
      assert.equal(source.split(right).length, 2, `${name}: the text must occur once`)
      const seeded = source.replace(right, wrong).replace(/^contract \w+/m, `contract ${contract}`)
      return [`${contract}.sol`, seeded]
    }),
  ),
)

for (const profile of profiles) {
  test(`${profile} holds on one chain and on three`, async () => {
    for (const chains of [1, 3]) {
      const application = await applications[profile].load()
      const run = await runInMemory(application, { ...SIZE, chains, seed: chains })
      const { scenario, failed, lostRaces } = run
      assert.deepEqual([scenario?.outcome, failed], ['holds', []], JSON.stringify(run))
      if (profile === 'kitties' || profile === 'market') assert.ok(lostRaces > 0)
    }
  })

  test(`${profile} is undecided after a run with nothing to check`, async () => {
    const { scenario } = await runInMemory(await applications[profile].load(), { arrivals: 0 })
    assert.match(`${scenario?.outcome}: ${scenario?.example}`, /^undecided: the run had no /)
  })
}

for (const { profile, bug, contract } of bugs) {
  const [name, [, , finding]] = bug
  test(`${profile} is broken if ${name}`, async () => {
    const replace = () => must(artefacts[contract], 'each bug was compiled')
    const { scenario } = await runInMemory(await applications[profile].load(), { ...SIZE, replace })
    assert.equal(scenario?.outcome, 'broken', JSON.stringify(scenario))
    assert.match(scenario.example ?? '', finding)
  })
}
