/** Measurements of the load generator by itself, for `npm run bench`. */
export { measureGeneratorRates, type GeneratorRates } from './generator-rates.ts'
export { evmAddressOf, measureEvmSigning, saturateCometbft } from './chain-rates.ts'
