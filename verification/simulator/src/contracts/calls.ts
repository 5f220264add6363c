import { ContractAddress } from 'ox'
import { type EvmTransaction, loadEvmEngine } from '@shardnet/node/evm'
import {
  type Hex,
  hexOf,
  signTransaction,
  type TestAccount,
  TOKEN_CODE,
  tokenTransferOf,
  type TransactionFields,
} from '@shardnet/node/evm-fixtures'
import type { EvmParameters } from '@shardnet/protocol/evm'
import { Defect, type Random } from '@shardnet/protocol/primitives'
import type { ResultName } from '@shardnet/protocol/wire'
import { PROGRAMS, SENDER_WEI, SENDERS } from './contract-plan.ts'

/** What the creator of a token owns. */
export const TOKEN_SUPPLY = 2n ** 128n

/** A call that a program asks its chain's gateway to send. */
export interface GatewayCall {
  readonly destination: number
  /** A payee is a new address without code. The others are programs. */
  readonly recipient: 'payee' | 'accepter' | 'gasBurner' | 'meterExceeder' | 'answerer'
  readonly to: Hex
  readonly value: bigint
  readonly gas: number
  readonly payload: Hex
  /** The call that the answerer sends on with the same value. The payload encodes it. */
  readonly answer?: GatewayCall
}

/** What an Ethereum transaction is meant to do. */
export type Intent =
  | {
      readonly kind: 'transfer' | 'environment' | 'gasBurner' | 'filler' | 'too dear' | 'unpayable'
    }
  | { readonly kind: 'deployment'; readonly token: Hex }
  | { readonly kind: 'token'; readonly token: Hex; readonly to: Hex; readonly amount: bigint }
  | { readonly kind: 'calls'; readonly call: GatewayCall; readonly times: number }

/** A transaction's place in the order of its sender. */
export interface Turn {
  readonly chain: number
  readonly sender: TestAccount
  readonly nonce: number
}

/** A signed Ethereum transaction. */
export interface Call extends Turn {
  readonly intent: Intent
  readonly signed: EvmTransaction
  /** Its results since it was last sent. Copies of it may be ordered too. */
  readonly results: Set<ResultName>
}

/** An intent with the fields of the transaction that carries it out. */
export type Draft = readonly [Intent, TransactionFields]

/** The kinds of transaction, as often as they are drawn. */
const KINDS: readonly Exclude<Intent['kind'], 'calls'>[] = [
  ...Array.from({ length: 6 }, () => 'token' as const),
  ...(['transfer', 'environment'] as const).flatMap((kind) => [kind, kind]),
  'gasBurner',
  'deployment',
  'filler',
  'too dear',
  'unpayable',
]
/** 4.5 million rounds of the precompile BLAKE2, which the meter refuses before the first. */
const TOO_DEAR = {
  to: `0x${'9'.padStart(40, '0')}`,
  data: `0x${(4_500_000).toString(16).padStart(8, '0')}${'00'.repeat(209)}`,
  gas: 4_900_000n,
}

/** Draws a transaction. `tokens` are the addresses of those that clients have tried to deploy. */
export function drawDraft(
  random: Random,
  { sender, nonce }: Turn,
  { gasLimit, tokens }: { readonly gasLimit: number; readonly tokens: readonly Hex[] },
): Draft {
  const kind = tokens.length === 0 ? 'deployment' : random.pick(KINDS)
  const to = random.chance(0.2) ? hexOf(random.bytes(20)) : random.pick(SENDERS).address
  switch (kind) {
    case 'deployment': {
      const token = ContractAddress.fromCreate({ from: sender.address, nonce: BigInt(nonce) })
      return [{ kind, token }, { data: TOKEN_CODE }]
    }
    case 'token': {
      const token = random.pick(tokens)
      const amount = random.pick([0n, 1n, 1_000n, TOKEN_SUPPLY / 4n])
      const fields = { to: token, data: tokenTransferOf(to, amount), gas: 100_000n }
      return [{ kind, token, to, amount }, fields]
    }
    case 'transfer':
      return [{ kind }, { to, value: 1n, gas: 21_000n, maxPriorityFeePerGas: 1n }]
    case 'environment':
      return [{ kind }, { to: PROGRAMS.environment.address, type: 'legacy' }]
    case 'gasBurner':
      return [
        { kind },
        { to: PROGRAMS.gasBurner.address, gas: BigInt(gasLimit - random.below(1e6)) },
      ]
    case 'filler':
      return [{ kind }, { to: PROGRAMS.filler.address, data: hexOf(random.bytes(32)) }]
    case 'too dear':
      return [{ kind }, TOO_DEAR]
    case 'unpayable':
      return [{ kind }, { to, value: 2n * SENDER_WEI, gas: 21_000n }]
  }
}

/** A transaction that only uses up its nonce, which it can do even in a full chain. */
export function cancellationOf({ sender }: Turn): Draft {
  return [{ kind: 'transfer' }, { to: sender.address, gas: 21_000n }]
}

/** Signs a draft with real ECDSA. */
export function signCall(evm: EvmParameters, turn: Turn, [intent, fields]: Draft): Call {
  const { chain, sender, nonce } = turn
  const place = { chainId: evm.chainId + chain, nonce: BigInt(nonce) }
  const raw = signTransaction(sender, { ...fields, ...place })
  const signed = loadEvmEngine().parseTransaction(evm, chain, raw)
  if ('refusal' in signed) throw new Defect(`a client's ${intent.kind}: ${signed.refusal}`)
  return { chain, sender, nonce, intent, signed, results: new Set() }
}
