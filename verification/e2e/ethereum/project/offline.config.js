// The how-to page's configuration, with ethers and with a compiler that needs no download.
import { fileURLToPath } from 'node:url'
import ethers from '@nomicfoundation/hardhat-ethers'
import config from './hardhat.config.js'

const path = fileURLToPath(import.meta.resolve('solc/soljson.js'))
const solidity = { version: config.solidity, path }

export default {
  ...config,
  plugins: [...config.plugins, ethers],
  solidity: { profiles: { default: solidity, production: solidity } },
}
