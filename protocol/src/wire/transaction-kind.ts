/** The kinds of transactions, by their second byte. */
export const transactionKind = {
  transfer: 1,
  put: 2,
  compareAndSet: 3,
  get: 4,
  lock: 5,
  reshard: 6,
  register: 7,
  /** An envelope, whose data is an Ethereum transaction. */
  evm: 8,
} as const
