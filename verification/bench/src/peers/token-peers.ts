import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { EvmNode, evmProgram } from './evm-node.ts'

/** No block is ever half full, so neither gas nor the base fee limits a peer. */
const GAS_LIMIT = 2_000_000_000
/** Account 9 of the test mnemonic, which pays for a load. */
const FUNDER = 'a0ee7a142d267c1f36714e4a8f75612f20a79720'
const POOL = ['globalslots', 'globalqueue', 'accountqueue'].map((name) => `--txpool.${name} 65536`)
const GETH_WARNINGS = 2

const Genesis = z.looseObject({ config: z.looseObject({}), alloc: z.looseObject({}) })

/** Starts anvil with Osaka's rules and two blocks a second. It logs no transactions. */
export async function startAnvil(signal: AbortSignal): Promise<EvmNode> {
  const flags = `--hardfork osaka --block-time 0.5 --gas-limit ${GAS_LIMIT}`
  const anvil = await EvmNode.start('anvil', flags, signal)
  await anvil.call('anvil_setLoggingEnabled', false)
  return anvil
}

/**
 * Starts `geth --dev` with Osaka's rules and a block a second. It logs no transactions.
 * @param folder gets its database, without which it accepts no other genesis.
 */
export async function startGeth(signal: AbortSignal, folder: string): Promise<EvmNode> {
  const program = await evmProgram('geth', signal)
  const run = (...args: string[]) =>
    execFileSync(program, args, { env: { HOME: folder }, stdio: 'pipe' }).toString()
  const { config, alloc, ...rest } = Genesis.parse(JSON.parse(run('--dev', 'dumpgenesis')))
  const genesis = {
    ...rest,
    // The dev genesis enables a fork after Osaka, in which a transfer takes other gas.
    config: { ...config, bogotaTime: undefined },
    gasLimit: `0x${GAS_LIMIT.toString(16)}`,
    alloc: { ...alloc, [FUNDER]: { balance: String(10n ** 27n) } },
  }
  const file = join(folder, 'genesis.json')
  writeFileSync(file, JSON.stringify(genesis))
  run('init', '--datadir', folder, file)
  const blocks = `--datadir ${folder} --dev.period 1 --miner.gaslimit ${GAS_LIMIT}`
  const flags = [blocks, '--http.api eth,net,web3,debug', ...POOL].join(' ')
  const geth = await EvmNode.start('geth', flags, signal)
  await geth.call('debug_verbosity', GETH_WARNINGS)
  return geth
}
