import { readFileSync } from 'node:fs'

const artifact = JSON.parse(readFileSync('out/Token.sol/Token.json', 'utf8'))

export const { abi } = artifact
export const bytecode = artifact.bytecode.object
export const { ETH_RPC_URL, KEY, PAYEE } = process.env
