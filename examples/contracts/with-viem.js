// with-viem.js
import { createWalletClient, http, parseAbi, publicActions } from 'viem'
import { privateKeyToAccount } from 'viem/accounts'

const { ETH_RPC_URL, KEY, TOKEN } = process.env
const client = createWalletClient({
  account: privateKeyToAccount(KEY),
  transport: http(ETH_RPC_URL),
  pollingInterval: 100,
}).extend(publicActions)
const abi = parseAbi(['function mint()'])
const receipt = await client.writeContractSync({ address: TOKEN, abi, functionName: 'mint' })
console.log(receipt.status)
