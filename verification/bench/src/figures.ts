import { targetFigureDefinitions } from './target-figures.ts'

/** What a figure counts, and how people read it. */
export interface FigureDefinition {
  readonly unit: string
  readonly text: string
  /** A promise: the bench fails when the figure is above it. */
  readonly atMost?: number
  /** The same when it is below. */
  readonly atLeast?: number
}

/**
 * Every figure of `npm run bench`, in the order of its table. Names stay; what is new gets a new
 * name.
 */
export const figureDefinitions = {
  kernelChecksPerSecondPerCore: {
    unit: 'checks per CPU second',
    text: 'Signatures checked by the kernel on one core, 1,024 rows of as many senders at once.',
  },
  kernelKnownSenderChecksPerSecondPerCore: {
    unit: 'checks per CPU second',
    text: 'The same rows when the kernel has seen every sender before.',
  },
  webAssemblyChecksPerSecondPerCore: {
    unit: 'checks per CPU second',
    text: 'As the first figure, by the WebAssembly build, which runs where the addon does not.',
  },
  nodeCryptoChecksPerSecond: {
    unit: 'checks per CPU second',
    text: 'Signatures checked one by one by node:crypto on one core.',
  },
  kernelToNodeCrypto: { unit: 'ratio', text: 'Kernel over node:crypto.' },
  executionMicroseconds: {
    unit: 'CPU µs per transaction',
    text: 'Executing one block of 2,000 transfers of 10,000 accounts, state root included.',
  },
  logSyncsPerSecond: { unit: 'groups/s', text: 'Groups of 100 kB, each synced by itself.' },
  logSyncP50Ms: { unit: 'ms', text: 'Time of one fdatasync, median.' },
  logSyncP99Ms: { unit: 'ms', text: 'Time of one fdatasync, 99 %.' },
  logRecoveryMebibytesPerSecond: { unit: 'MiB/s', text: 'Reading the log back as a restart does.' },
  networkMicrosecondsPerKilobyte: {
    unit: 'CPU µs per kB',
    text: 'Frames of 256 KiB between two processes, authenticated and encrypted, both ends.',
  },
  networkFramesPerSecond: { unit: 'frames/s', text: 'Frames of 150 bytes, as votes are.' },
  networkRoundTripP50Microseconds: { unit: 'µs', text: 'One small frame there and back.' },
  generatorSentPerSecond: {
    unit: 'transactions/s',
    text: 'Signed transactions that the load generator sent to four sinks over sockets, as the schedule asked.',
  },
  generatorLatenessP50Ms: {
    unit: 'ms',
    text: 'From the scheduled moment to the socket there, median.',
  },
  generatorLatenessP99Ms: { unit: 'ms', text: 'The same, 99 %.' },
  generatorCores: {
    unit: 'cores',
    text: 'Processor time of the load generator there per second, all of its threads.',
  },
  generatorCpuMicrosecondsPerTransaction: {
    unit: 'CPU µs',
    text: 'The same per transaction, answers and commits included; it signed before.',
  },
  boundPerSecond: {
    unit: 'transactions/s',
    text: 'Cores x kernel rate / validators per shard: as if checking signatures were all the work.',
  },
  signedCommittedPerSecond: {
    unit: 'transactions/s',
    text: 'Committed at saturation: 1 shard of 4 validators, everyone checks, executes and syncs.',
  },
  ratioToBound: { unit: 'ratio', text: 'Committed over the bound, as the clock on the wall says.' },
  ratioToBoundByProcessorTime: {
    unit: 'ratio',
    text: 'The same by processor time: what the bound needs for a transaction over what all processes took.',
  },
  processorBoundPerSecond: {
    unit: 'transactions/s',
    text: 'Cores over the processor time of all processes per transaction: the rate if they never waited.',
  },
  processorShare: {
    unit: 'ratio',
    text: 'Part of the machine that the testnet and the load generator got in the measured window.',
  },
  othersShare: {
    unit: 'ratio',
    text: 'Part that other processes took meanwhile: rates by the clock are too low by about as much.',
  },
  cpuMicrosecondsPerTransaction: {
    unit: 'CPU µs',
    text: 'Processor time of all validators per committed transaction.',
  },
  loadCpuMicrosecondsPerTransaction: {
    unit: 'CPU µs',
    text: 'Processor time of the load generator per committed transaction; it signed before.',
  },
  fsyncsPerSecond: { unit: 'syncs/s', text: 'Syncs of the log, per validator, at saturation.' },
  fsyncP50Ms: { unit: 'ms', text: 'Time of one sync at saturation, median.' },
  fsyncP99Ms: { unit: 'ms', text: 'Time of one sync at saturation, 99 %.' },
  blocksPerSecond: { unit: 'blocks/s', text: 'Blocks committed at saturation.' },
  saturationP50Ms: {
    unit: 'ms',
    text: 'Latency at saturation, median: queues are full by design.',
  },
  saturationP99Ms: { unit: 'ms', text: 'Latency at saturation, 99 %.' },
  signatureChecksPerCommitted: {
    unit: 'checks',
    text: 'Signatures checked by all validators per committed transaction: at least one each.',
  },
  halfLoadPerSecond: {
    unit: 'transactions/s',
    text: 'Committed at half of saturation, open loop.',
  },
  halfLoadP50Ms: {
    unit: 'ms',
    text: 'Latency from the scheduled sending to commit there, median.',
  },
  halfLoadP99Ms: { unit: 'ms', text: 'Latency there, 99 %.' },
  halfLoadCpuMicrosecondsPerTransaction: {
    unit: 'CPU µs',
    text: 'Processor time of all validators per committed transaction there.',
  },
  halfLoadOthersShare: {
    unit: 'ratio',
    text: 'Part of the machine that other processes took there: latencies are too long by it.',
  },
  memoryMegabytesPerValidator: {
    unit: 'MB',
    text: 'Proportional memory (PSS) of one validator there, mean over the validators.',
  },
  memoryMegabytesMax: { unit: 'MB', text: 'The same of the largest validator.' },
  memoryFilesMegabytes: {
    unit: 'MB',
    text: 'Of it: Node’s binary and libraries, this process’s share.',
  },
  memoryJavaScriptMegabytes: {
    unit: 'MB',
    text: 'Of it: heap that JavaScript uses on the main thread.',
  },
  memoryExternalMegabytes: {
    unit: 'MB',
    text: 'Of it: buffers that JavaScript holds outside of its heap.',
  },
  memoryWasmMegabytes: { unit: 'MB', text: 'Of it: memories of WebAssembly (kernel and hashes).' },
  memoryOtherMegabytes: {
    unit: 'MB',
    text: 'Of it: the rest: heap that is reserved and free, the worker’s heap, C++ heap, stacks.',
  },
  wholeBlocksPerSecond: {
    unit: 'blocks/s',
    text: 'Blocks committed at a load of 200 transactions/s with all four validators.',
  },
  outageBlocksPerSecond: {
    unit: 'blocks/s',
    text: 'The same with one of the four killed, from 5 s after its end.',
  },
  outageBlocksShare: {
    unit: 'ratio',
    text: 'Blocks with one validator dead over those with all, each pair within one run.',
    atLeast: 0.7,
  },
  outageBusyShare: {
    unit: 'ratio',
    text: 'Part of the machine that was busy meanwhile: near 1, processors decide how many blocks there are.',
  },
  epochBlockIntervalMs: { unit: 'ms', text: 'Median time between ordering blocks of one epoch.' },
  epochEndP50Ms: { unit: 'ms', text: 'The same over an epoch end.' },
  epochEndP99Ms: { unit: 'ms', text: 'The same, 99th percentile.' },
  epochEndIntervals: { unit: 'ratio', text: 'That percentile in block intervals.', atMost: 10 },
  withoutEpochsPerSecond: {
    unit: 'transactions/s',
    text: 'Committed at saturation without epochs.',
  },
  withEpochsPerSecond: {
    unit: 'transactions/s',
    text: 'The same over five epochs of two minutes.',
  },
  withEpochsShare: { unit: 'ratio', text: 'The second over the first.', atLeast: 0.97 },
  beforeSnapshotPerSecond: {
    unit: 'transactions/s',
    text: 'Committed at saturation among 1,000,000 accounts, before an epoch end.',
  },
  duringSnapshotPerSecond: {
    unit: 'transactions/s',
    text: 'The same while all validators write the snapshot.',
  },
  duringSnapshotShare: { unit: 'ratio', text: 'The second over the first.', atLeast: 0.9 },
  crossShardPerSecond: {
    unit: 'transactions/s',
    text: 'Transfers between two shards at saturation, debited and credited.',
  },
  dealsPerSecond: {
    unit: 'deals/s',
    text: 'Deals of two payers at saturation of the same testnet, settled and paid out.',
  },
  dealsToCrossShard: {
    unit: 'ratio',
    text: 'The second over the first; twice as much in payers.',
    atLeast: 0.45,
  },
  localP50Ms: { unit: 'ms', text: 'A transfer inside one shard at 50 a second, median.' },
  dealP50Ms: { unit: 'ms', text: 'A deal over two shards at that rate, median.' },
  dealToLocalP50: { unit: 'ratio', text: 'The second over the first.', atMost: 5 },
  stateRootShareOfTransfers: {
    unit: 'ratio',
    text: 'Part of the validators’ processor time that updates the roots, at saturation with those transfers.',
    atMost: 0.15,
  },
  stateRootShareOfDeals: { unit: 'ratio', text: 'The same with deals.', atMost: 0.15 },
  analysisSeconds: {
    unit: 'CPU s',
    text: 'Counting and judging a run of 10 million transactions, in a process of its own.',
  },
  analysisMegabytes: { unit: 'MB', text: 'Most memory of that process.' },
  freezeMs: { unit: 'CPU ms', text: 'Freezing a state of 1,000,000 accounts for its snapshot.' },
  fullBlockMs: {
    unit: 'CPU ms',
    text: 'Executing a full block of transfers on that state, the fastest of three.',
  },
  snapshotWriteSeconds: { unit: 'CPU s', text: 'Making and writing its snapshot file.' },
  snapshotSliceP99Ms: { unit: 'ms', text: 'One slice of that work, 99 %.' },
  snapshotSliceMaxMs: { unit: 'CPU ms', text: 'The longest slice.' },
  stateHashSeconds: {
    unit: 'CPU s',
    text: 'Hashing that state once: making its ledger and root from rows in memory.',
  },
  joinSeconds: {
    unit: 'CPU s',
    text: 'Fetching it from three peers, writing its file and loading that.',
  },
  joinToStateHash: { unit: 'ratio', text: 'Joining over hashing the state once.', atMost: 4 },
  joinMegabytes: { unit: 'MB', text: 'Most memory of the process that joins.', atMost: 500 },
  joinBytesToState: {
    unit: 'ratio',
    text: 'Requests and answers over 56 bytes an account.',
    atMost: 1.05,
  },
  joinEpoch10Bytes: {
    unit: 'bytes',
    text: 'Requests and answers of a join of 10,000 accounts in epoch 10.',
  },
  joinEpoch10Ms: { unit: 'CPU ms', text: 'That join, the fastest of three.' },
  joinEpoch100Bytes: {
    unit: 'bytes',
    text: 'Requests and answers of a join of 10,000 accounts in epoch 100.',
  },
  joinEpoch100Ms: { unit: 'CPU ms', text: 'That join, the fastest of three.' },
  joinEpoch1000Bytes: {
    unit: 'bytes',
    text: 'Requests and answers of a join of 10,000 accounts in epoch 1,000.',
  },
  joinEpoch1000Ms: { unit: 'CPU ms', text: 'That join, the fastest of three.' },
  chunkEncodeMs: { unit: 'CPU ms', text: 'Coding 512 KiB as 43 + 21 chunks.' },
  chunkDecodeMs: { unit: 'CPU ms', text: 'Getting 21 lost data chunks of these back.' },
  chunkEncodeSpeedUp: {
    unit: 'ratio',
    text: 'Time of the npm package in SHARDNET_OTHER_CODER over that of the kernel, coding.',
    atLeast: 5,
  },
  chunkDecodeSpeedUp: { unit: 'ratio', text: 'The same, decoding.', atLeast: 5 },
  spreadWholeMs: {
    unit: 'ms',
    text: 'Until 512 KiB are in the logs of 16 validators with uplinks of 20 Mbit/s and 50 ms.',
  },
  spreadCodedMs: { unit: 'ms', text: 'The same in chunks.' },
  spreadSpeedUp: { unit: 'ratio', text: 'Whole over chunks.', atLeast: 2 },
  largeStartSeconds: {
    unit: 'CPU s',
    text: 'One validator of 112 shards of 370, from the start of its process until it listens.',
    atMost: 3,
  },
  largeStartWallSeconds: { unit: 's', text: 'The same by the clock.' },
  largeStartMegabytes: { unit: 'MB', text: 'Its resident memory (RSS) then.', atMost: 150 },
  largeStartPeakMegabytes: { unit: 'MB', text: 'The most until then.' },
  largeAloneMegabytes: {
    unit: 'MB',
    text: 'Its resident memory after 10 s of dialling 369 members that are down.',
  },
  committeeProofsMs: {
    unit: 'CPU ms',
    text: 'Checking the proofs of possession of a committee of 370, before its first certificate.',
  },
  foreignHandshakeMs: {
    unit: 'CPU ms',
    text: 'A first frame to a validator of another shard, with connection and handshake, both ends.',
  },
  monitoringGenerationSeconds: {
    unit: 's',
    text: 'Making all dashboards, rules and alerts, from the start of the process to its end.',
    atMost: 5,
  },
  scrapeP50Ms: {
    unit: 'ms',
    text: 'One scrape of a validator in the full profile, median of 200.',
    atMost: 20,
  },
  scrapeP99Ms: { unit: 'ms', text: 'The same, 99 %.' },
  scrapeKibibytes: { unit: 'KiB', text: 'Size of a scrape there.', atMost: 64 },
  monitoredSeries: { unit: 'series', text: 'Series that the rules below read from.' },
  ruleEvaluationP50Ms: {
    unit: 'ms',
    text: 'Evaluating every recording rule once, by the clock of a real Prometheus with full windows, median of 15.',
    atMost: 100,
  },
  ruleEvaluationMaxMs: { unit: 'ms', text: 'The same, the slowest.' },
  ...targetFigureDefinitions,
} as const satisfies Readonly<Record<string, FigureDefinition>>

/** Name of a figure, as in the JSON. */
export type FigureName = keyof typeof figureDefinitions

/** What one bench measured in one turn. */
export type Figures = Readonly<Partial<Record<FigureName, number>>>

/** Names in the order of the table. */
// The keys of a constant object are what its type says.
export const figureNames = Object.keys(figureDefinitions) as readonly FigureName[]
