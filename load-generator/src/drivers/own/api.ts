// The npm package ships this file as the types of `shardnet/driver`, so it has only types.

/** A transaction as plain data. Its `id` is the text by which `block` reports it. */
export interface Transaction {
  readonly id: string
}

/** What a node has at one height. */
export interface Block {
  /** The ids of the transactions that took effect at this height, and at no other. */
  readonly ids: readonly string[]
  /** Any further text that must be the same at all nodes, such as the hash of their state. */
  readonly hash?: string
}

/**
 * The functions by which shardnet loads and watches a system. `url` is that of one node, such as
 * `http://127.0.0.1:2379`. A call that takes ten seconds counts as failed, and `signal` then
 * aborts.
 */
export interface DriverFunctions<Own extends Transaction = Transaction> {
  /** Makes transaction number `n`. No two may have the same id. It cannot be async. */
  next(n: number): Own
  /**
   * Gives a transaction to a node. If this resolves, the transaction has to appear in a block. If
   * it throws, the transaction is submitted again, to this node or another.
   */
  submit(url: string, transaction: Own, signal: AbortSignal): Promise<unknown>
  /** The height of the newest final block that this node has. The first block is 1 or higher. */
  head(url: string, signal: AbortSignal): Promise<number>
  /** This node's own copy of the block at a height up to its head. */
  block(url: string, height: number, signal: AbortSignal): Promise<Block>
  /**
   * Set it if `submit` only puts a transaction into a pool that a node may lose. A transaction is
   * then submitted again until a block has it.
   */
  readonly hasPool?: boolean
}

/** The argument of a driver. */
export interface DriverContext {
  /** A random text that differs in every load, for ids that no earlier load has used. */
  readonly run: string
}

/**
 * The default export of a driver's file. Name the type of transactions that hold more than text.
 */
export type Driver<Own extends Transaction = Transaction & Record<string, string>> = (
  context: DriverContext,
) => DriverFunctions<Own> | Promise<DriverFunctions<Own>>
