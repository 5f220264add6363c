/** Every single figure that a bench measures, in the order of the output. */
export const figureDefinitions = {
  // signatures
  kernelChecksPerSecondPerCore: { unit: 'checks/s', label: 'Kernel, new senders' },
  kernelKnownSenderChecksPerSecondPerCore: { unit: 'checks/s', label: 'Kernel, cached senders' },
  portableChecksPerSecondPerCore: { unit: 'checks/s', label: 'native-portable, new senders' },
  webAssemblyChecksPerSecondPerCore: { unit: 'checks/s', label: 'WebAssembly, new senders' },
  nodeCryptoChecksPerSecond: { unit: 'checks/s', label: 'node:crypto, singly' },
  // micro: CPU time of one validator of four for one transaction
  microSignatureMicroseconds: { unit: 'µs', label: 'Signature' },
  microExecutionMicroseconds: { unit: 'µs', label: 'Execution' },
  microBatchMicroseconds: { unit: 'µs', label: 'Admission' },
  microNetworkMicroseconds: { unit: 'µs', label: 'Network' },
  microLogMicroseconds: { unit: 'µs', label: 'Log' },
  microVotesMicroseconds: { unit: 'µs', label: 'Votes' },
  microTotalMicroseconds: { unit: 'µs', label: 'Total' },
  // saturation. `--against` reads the first two from other commits, so their names stay.
  signedCommittedPerSecond: { unit: 'transactions/s', label: 'Committed' },
  cpuMicrosecondsPerTransaction: { unit: 'CPU µs', label: 'All validators, per transaction' },
  portableCommittedPerSecond: { unit: 'transactions/s', label: 'Committed, native-portable' },
  portableCpuMicrosecondsPerTransaction: {
    unit: 'CPU µs',
    label: 'All validators, native-portable',
  },
  loadCpuMicrosecondsPerTransaction: { unit: 'CPU µs', label: 'Load generator, per transaction' },
  boundPerSecond: { unit: 'transactions/s', label: 'Bound by signature checks alone' },
  ratioToBound: { unit: 'ratio', label: 'Committed over that bound' },
  processorShare: { unit: 'of the CPU', label: 'Validators and load generator' },
  othersShare: { unit: 'of the CPU', label: 'Other processes' },
  blocksPerSecond: { unit: 'blocks/s', label: 'Blocks' },
  fsyncsPerSecond: { unit: 'syncs/s', label: 'Log syncs of a validator' },
  fsyncP50Ms: { unit: 'ms', label: 'Log sync, p50' },
  fsyncP99Ms: { unit: 'ms', label: 'Log sync, p99' },
  saturationP50Ms: { unit: 'ms', label: 'Latency with full queues, p50' },
  saturationP99Ms: { unit: 'ms', label: 'Latency with full queues, p99' },
  signatureChecksPerCommitted: { unit: 'checks', label: 'Signature checks per transaction' },
  // relay
  relayAddedMs: { unit: 'ms', label: 'Added to a round trip by two agents, p50' },
  relayGigabits: { unit: 'Gbit', label: 'Carried by an agent in a second of CPU time' },
  relayOfferedPerSecond: { unit: 'transactions/s', label: 'Half of CometBFT’s highest rate' },
  relayDirectP50Ms: { unit: 'ms', label: 'Its latency with direct links, p50' },
  relayRateRatio: { unit: 'ratio', label: 'Committed through agents, over direct links' },
  relayLatencyRatio: { unit: 'ratio', label: 'Latency through agents, over direct links' },
  relayCores: { unit: 'cores', label: 'CPU of the busiest agent' },
  relayValidatorCores: { unit: 'cores', label: 'CPU of the busiest node behind an agent' },
  // contracts
  tokenValidatorMicroseconds: { unit: 'CPU µs', label: 'One validator, per token transfer' },
  tokenRpcNodeMicroseconds: { unit: 'CPU µs', label: 'RPC node, per token transfer' },
  tokenLoadMicroseconds: { unit: 'CPU µs', label: 'Load generator, per token transfer' },
  anvilMicroseconds: { unit: 'CPU µs', label: 'anvil, per token transfer' },
  gethMicroseconds: { unit: 'CPU µs', label: 'geth, per token transfer' },
  validatorOverAnvil: { unit: 'ratio', label: 'CPU time of one validator, over anvil' },
  tokenPerSecond: { unit: 'transactions/s', label: 'Highest rate of the shard' },
  anvilPerSecond: { unit: 'transactions/s', label: 'Highest rate of anvil' },
  gethPerSecond: { unit: 'transactions/s', label: 'Highest rate of geth' },
  rateOverAnvil: { unit: 'ratio', label: 'Rate of the shard, over anvil' },
  rateOverGeth: { unit: 'ratio', label: 'Rate of the shard, over geth' },
  tokenKeptShare: { unit: 'ratio', label: 'Committed under overload, over the highest rate' },
  tokenResentShare: { unit: 'ratio', label: 'Envelopes sent again, over all ordered' },
  clientPerSecond: { unit: 'transactions/s', label: 'Our client, 64 payments at once' },
  viemPerSecond: { unit: 'transactions/s', label: 'viem on anvil, 64 payments at once' },
  clientCpuMs: { unit: 'CPU ms', label: 'Our client, per payment' },
  viemCpuMs: { unit: 'CPU ms', label: 'viem, per payment' },
  clientMs: { unit: 'ms', label: 'Our client, median of single payments' },
  viemMs: { unit: 'ms', label: 'viem on anvil, median of single payments' },
  generatorMs: { unit: 'ms', label: 'Load generator, median at 100 transfers a second' },
  clientOverGenerator: { unit: 'ratio', label: "Our client's median over the generator's" },
} as const satisfies Readonly<Record<string, { unit: string; label: string }>>

/** Name of a figure, as in the JSON. */
export type FigureName = keyof typeof figureDefinitions

/** What a bench measured in one repetition. */
export type Figures = Readonly<Partial<Record<FigureName, number>>>

// The keys of a constant object are what its type says.
export const figureNames = Object.keys(figureDefinitions) as readonly FigureName[]
