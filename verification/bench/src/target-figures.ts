const PRICE = 'CPU µs'

/**
 * The figures of `micro`, `peers` and `soak`, as in figures.ts. A validator has 80 µs for a
 * transaction, a quarter of the target. The limits of the parts share 68 of them; the rest is for
 * the consensus rules, the clients' streams and the garbage collector.
 */
export const targetFigureDefinitions = {
  microSignatureMicroseconds: {
    unit: PRICE,
    text: 'Checking the signature of a transfer in a batch of 1,024, senders known.',
    atMost: 45,
  },
  microExecutionMicroseconds: {
    unit: PRICE,
    text: 'Executing it in a block of 2,000, state root included.',
    atMost: 4,
  },
  microBatchMicroseconds: {
    unit: PRICE,
    text: 'Admitting it in one validator of four, and checking its form and hash in the others.',
    atMost: 6,
  },
  microNetworkMicroseconds: {
    unit: PRICE,
    text: 'Sending it to three validators in large frames: a quarter of the time of all ends.',
    atMost: 5,
  },
  microLogMicroseconds: {
    unit: PRICE,
    text: 'Writing and syncing it in a group of 100 kB.',
    atMost: 3,
  },
  microVotesMicroseconds: {
    unit: PRICE,
    text: 'Its share of the BLS work for a block of 2,000.',
    atMost: 5,
  },
  blockVotesMicroseconds: {
    unit: PRICE,
    text: 'That work: a validator signs two votes, and sums and checks two quorums of three.',
  },
  peersCommittedPerSecond: {
    unit: 'transactions/s',
    text: 'Committed by four validators at saturation, in turns with CometBFT.',
  },
  peersCpuMicrosecondsPerTransaction: {
    unit: PRICE,
    text: 'Processor time of all four per committed transaction there.',
  },
  cometbftCommittedPerSecond: {
    unit: 'transactions/s',
    text: 'Committed by four validators of CometBFT with its defaults.',
  },
  ratioToCometbft: { unit: 'ratio', text: 'Ours over CometBFT with its defaults, in one pair.' },
  ratioToTunedCometbft: { unit: 'ratio', text: 'Ours over tuned CometBFT, in one pair.' },
  ratioToCometbftWithoutGossip: {
    unit: 'ratio',
    text: 'The same where its mempools do not pass transactions on.',
  },
  soakMegabytesMax: {
    unit: 'MB',
    text: 'Most memory (PSS) of a validator with 100,000 accounts in 20 readings at saturation.',
    atMost: 150,
  },
  soakMemoryGrowth: {
    unit: 'ratio',
    text: 'Mean memory in the last quarter of that run over that in the second.',
    atMost: 1.05,
  },
} as const
