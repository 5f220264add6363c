/** A lookup was asked for something that only another shard knows; the client gets the message. */
export class WrongShardError extends Error {
  override readonly name = 'WrongShardError'
  /** The shard to ask. */
  readonly shard: number

  constructor(shard: number, message: string) {
    super(message)
    this.shard = shard
  }
}
