/** The reason why an agent ends, in words for the Testnet's status. */
export class AgentError extends Error {
  override readonly name = 'AgentError'
  readonly exitCode: number

  constructor(message: string, exitCode = 1) {
    super(message)
    this.exitCode = exitCode
  }
}
