// hardhat.config.js
import ignition from '@nomicfoundation/hardhat-ignition'
import { configVariable } from 'hardhat/config'

export default {
  plugins: [ignition],
  solidity: '0.8.39',
  networks: {
    shardnet: {
      type: 'http',
      url: configVariable('ETH_RPC_URL'),
      accounts: [configVariable('KEY')],
    },
  },
}
