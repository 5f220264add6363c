/** The parts of the load generator that measure other chains, for `npm run bench`. */
export { evmAddressOf, loadErc20, saturateCometbft } from './chain-rates.ts'
