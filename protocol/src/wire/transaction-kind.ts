/** Kind tags; the format has room for 256. */
export const transactionKind = { transfer: 1, put: 2, compareAndSet: 3, get: 4, lock: 5 } as const
