declare module 'crc-32/crc32c.js' {
  /** The CRC-32C of the bytes, as a signed integer. */
  export function buf(bytes: Uint8Array): number
}

declare module 'snappyjs' {
  /** Decompresses one block of Snappy's raw format. */
  export function uncompress(bytes: Buffer): Buffer
}
