/** The code that speaks to each kind of chain in `common/chain-kinds.ts`. */
import { resolve } from 'node:path'
import { type ChainKindName, findChainKind } from '../common/chain-kinds.ts'
import type { Chain } from '../drivers/chain/chain.ts'
import { cometbftChain } from '../drivers/cometbft/cometbft-chain.ts'
import { VoteLog } from '../drivers/cometbft/vote-log.ts'
import { OwnChain } from '../drivers/own/own-chain.ts'
import type { ChainInputs, ChainSpec } from '../workload/profiles/chain-spec.ts'

/** The calls to a chain's nodes, and a log of their votes if they tell them. */
export interface OpenedChain {
  readonly chain: Chain
  readonly votes?: VoteLog
}

type Opener = (spec: ChainSpec, driverFile: string) => Promise<OpenedChain>

const OPENERS: Readonly<Record<ChainKindName, Opener>> = {
  evm: async () => ({ chain: (await import('../drivers/evm/index.ts')).evmChain }),
  cometbft: async () => ({ chain: cometbftChain, votes: new VoteLog() }),
  driver: async (spec, file) => ({ chain: await OwnChain.open(spec, file) }),
}

/**
 * Loads the code for a chain. The caller calls its `close`, if it has one.
 * @throws {ChainInputError} for a driver that cannot be loaded.
 */
export function openChain(spec: ChainSpec, inputs: Pick<ChainInputs, 'driverFile'>) {
  return OPENERS[findChainKind(spec.kind).name](spec, resolve(inputs.driverFile ?? spec.kind))
}
