/**
 * The least fee of a transaction that creates a cell, because cells are never removed. Writing to
 * an existing cell has no least fee.
 */
export const CELL_CREATION_FEE = 100

/**
 * Most cells of a shard. With its key, hashes and index entries a cell takes 262 bytes, so all of
 * them take at most 17 MB of a validator's memory, and 11 MB of its checkpoint.
 */
export const CELLS_MAX = 65_536
