/** The folders of local testnets and the validator program that they run. */
export interface LocalPlace {
  /** The folder that holds one subfolder for each local testnet. */
  readonly home: string
  /** The folder that caches account tables for all testnets. */
  readonly cacheFolder: string
  /** Path of the validator's main.ts. */
  readonly program: string
}
