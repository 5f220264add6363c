// with-ethers.js
import { Contract, JsonRpcProvider, Wallet } from 'ethers'

const { ETH_RPC_URL, KEY, TOKEN } = process.env
const provider = new JsonRpcProvider(ETH_RPC_URL, undefined, {
  cacheTimeout: -1,
  pollingInterval: 100,
})
const wallet = new Wallet(KEY, provider)
const abi = ['function mint()', 'function balanceOf(address) view returns (uint256)']
const token = new Contract(TOKEN, abi, wallet)
await (await token.mint()).wait()
console.log(await token.balanceOf(wallet))
