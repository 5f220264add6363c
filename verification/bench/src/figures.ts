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
  // evm
  evmSignedPerSecond: { unit: 'transactions/s', label: 'Signed on one core' },
  evmCommittedPerSecond: { unit: 'transactions/s', label: 'Committed by geth' },
  evmCpuMicrosecondsPerTransaction: { unit: 'CPU µs', label: 'Generator, per transfer' },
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
  receiptP50Ms: { unit: 'ms', label: 'eth_sendRawTransactionSync, p50' },
  paymentP50Ms: { unit: 'ms', label: 'Payment, p50' },
  receiptOverPayment: { unit: 'ratio', label: 'Latency of a receipt, over a payment' },
  callAcrossP50Ms: { unit: 'ms', label: 'Call across two shards, p50' },
  paymentAcrossP50Ms: { unit: 'ms', label: 'Payment across two shards, p50' },
  callOverPayment: { unit: 'ratio', label: 'Latency of a call across shards, over a payment' },
  plainPaymentsPerSecond: { unit: 'transactions/s', label: 'Payments without chains' },
  idlePaymentsPerSecond: { unit: 'transactions/s', label: 'Payments beside four idle chains' },
  idleOverPlain: { unit: 'ratio', label: 'Payments with idle chains, over none' },
  // reconfigure
  dealerStartSeconds: { unit: 's', label: 'Start of eight validators with a dealer' },
  ceremonySeconds: { unit: 's', label: 'Added by a genesis ceremony' },
  // overload
  overloadPeakPerSecond: { unit: 'transactions/s', label: 'Throttled peak' },
  overloadFactor: { unit: 'ratio', label: 'Sent, over the peak' },
  overloadKeptShare: { unit: 'ratio', label: 'Committed, over the higher of two peaks' },
  overloadRecoverySeconds: { unit: 's', label: 'Until latency is normal again' },
  // large-scale-simulation
  simulatedPerSecond: { unit: 'transactions/s', label: 'Committed, of 120,000 offered' },
  simulated2018PerSecond: {
    unit: 'transactions/s',
    label: 'As counted in 2018, which claimed 118,357',
  },
  simulatedInsideP50Ms: { unit: 'ms', label: 'Latency inside a shard, p50' },
  simulatedAcrossP50Ms: { unit: 'ms', label: 'Latency across shards, p50' },
  simulatedP99Ms: { unit: 'ms', label: 'Latency, p99' },
  simulatedThreadShare: { unit: 'of the time', label: 'Busiest main thread' },
  simulatedCores: { unit: 'cores', label: 'A validator, mean' },
  simulatedDollarsPerHour: { unit: 'USD/h', label: 'A t3.micro each, without bursts' },
  simulationSeconds: { unit: 'CPU s', label: 'The simulation itself' },
  simulationMegabytes: { unit: 'MB', label: 'Its highest memory (RSS)' },
  // simulated-peak
  simulatedPeakPerSecond: { unit: 'transactions/s', label: 'Highest rate that is carried' },
  simulatedPeakThreadShare: { unit: 'of the time', label: 'Busiest main thread then' },
  // simulated-million
  millionPerSecond: { unit: 'transactions/s', label: 'Committed, of 1,100,000 offered' },
  millionInsideP50Ms: { unit: 'ms', label: 'Latency inside a shard, p50' },
  millionAcrossP50Ms: { unit: 'ms', label: 'Latency across shards, p50' },
  millionThreadShare: { unit: 'of the time', label: 'Busiest main thread' },
  millionSimulationSeconds: { unit: 'CPU s', label: 'The simulation itself' },
} as const satisfies Readonly<Record<string, { unit: string; label: string }>>

/** Name of a figure, as in the JSON. */
export type FigureName = keyof typeof figureDefinitions

/** What a bench measured in one repetition. */
export type Figures = Readonly<Partial<Record<FigureName, number>>>

// The keys of a constant object are what its type says.
export const figureNames = Object.keys(figureDefinitions) as readonly FigureName[]
