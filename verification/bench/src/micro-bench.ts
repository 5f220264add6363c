import {
  measureBatchCosts,
  measureBlockVotes,
  measureExecutionCost,
  measureLogCost,
  measureNetworkCost,
  measureSignatureRates,
} from '@shardnet/node/bench'
import { benchHome, VALIDATORS } from './bench-testnet.ts'
import type { BenchContext } from './context.ts'
import type { Figures } from './figures.ts'
import { TRANSFER_BYTES } from './load-settings.ts'

const TRANSACTIONS_PER_BLOCK = 2_000
const COMMITTEE_SIZES = [4, 7, 16, 32, 64, 128, 370]

/** CPU time in microseconds, in the units in which the parts are measured. */
export interface PartCosts {
  /** Of one transaction. */
  readonly signature: number
  readonly execution: number
  readonly admission: number
  readonly form: number
  /** Of one kilobyte; the network's is that of both ends. */
  readonly network: number
  readonly log: number
  /** Of one block. */
  readonly votes: number
}

/** The signature kernel beside its other builds and node:crypto. */
export async function measureSignatures({ note }: BenchContext): Promise<Figures> {
  const rates = measureSignatureRates()
  note('signature kernel', rates.kernel)
  return {
    kernelChecksPerSecondPerCore: rates.newSenders,
    kernelKnownSenderChecksPerSecondPerCore: rates.cachedSenders,
    ...(rates.portable === null ? {} : { portableChecksPerSecondPerCore: rates.portable }),
    webAssemblyChecksPerSecondPerCore: rates.webAssembly,
    nodeCryptoChecksPerSecond: rates.nodeCrypto,
  }
}

/** The CPU time that each part of a validator takes for one transaction, each part alone. */
export async function measureMicro(context: BenchContext): Promise<Figures> {
  const { signal, note } = context
  const { place, fileSystem } = await benchHome()
  note('file system', fileSystem)
  const { kernel, ...batch } = await measureBatchCosts()
  note('signature kernel', kernel)
  const log = await measureLogCost(place.home)
  signal.throwIfAborted()
  const network = await measureNetworkCost()
  signal.throwIfAborted()
  const execution = measureExecutionCost(TRANSACTIONS_PER_BLOCK)
  const { microseconds: votes } = await measureBlockVotes(VALIDATORS, 'ed25519')
  await measureCertificates(context)
  return perTransaction({ ...batch, execution, network, log, votes })
}

/** Both schemes of votes in turns, also at sizes at which a genesis allows only BLS. */
async function measureCertificates({ signal, tables }: BenchContext): Promise<void> {
  for (const validators of COMMITTEE_SIZES) {
    signal.throwIfAborted()
    const list = await measureBlockVotes(validators, 'ed25519')
    const sum = await measureBlockVotes(validators, 'bls')
    const times = { listMs: list.microseconds / 1_000, sumMs: sum.microseconds / 1_000 }
    tables.certificates.push({ validators, ...times, listBytes: list.bytes, sumBytes: sum.bytes })
  }
}

/** The costs for one transaction and one validator of four, of which each admits a quarter. */
export function perTransaction(costs: PartCosts): Figures {
  const kilobytes = TRANSFER_BYTES / 1_000
  const others = VALIDATORS - 1
  const parts = {
    microSignatureMicroseconds: costs.signature,
    microExecutionMicroseconds: costs.execution,
    microBatchMicroseconds: (costs.admission + others * costs.form) / VALIDATORS,
    microNetworkMicroseconds: (others * kilobytes * costs.network) / VALIDATORS,
    microLogMicroseconds: kilobytes * costs.log,
    microVotesMicroseconds: costs.votes / TRANSACTIONS_PER_BLOCK,
  }
  const total = Object.values(parts).reduce((sum, part) => sum + part, 0)
  return { ...parts, microTotalMicroseconds: total }
}
