import { join } from 'node:path'

/** Returns the paths of a validator's files and folders below its data folder. */
export function resolveDataPaths(dataDirectory: string): {
  readonly log: string
  readonly state: string
  readonly snapshot: string
  /** The path of the file with the chain of configurations, in a network that reconfigures. */
  readonly configurations: string
  /**
   * The path of the genesis ceremony's files: the accepted registry, the root group's log, and the
   * keys until there is a genesis.
   */
  readonly ceremony: string
  /** The path of the file that keeps the snapshot pieces that a join has fetched. */
  readonly join: string
  /**
   * The path of the state that a successor's validator fetched from the predecessor, kept until it
   * has its own snapshot.
   */
  readonly inheritance: string
  /** The path of a standby's early copy, which becomes `inheritance` when it is complete. */
  readonly earlyCopy: string
  /** The path of `inherited.json`, the summary of the inherited state. */
  readonly inherited: string
  /**
   * The path of the file with the link fault rules in force, so that a restart does not end a
   * fault.
   */
  readonly linkRules: string
  /**
   * The path of the file with the holds in force, which keep the validator from starting until they
   * end.
   */
  readonly holds: string
  /**
   * The path of the file with the reason for a safety halt. While this file exists, the validator
   * does not start.
   */
  readonly halted: string
} {
  return {
    log: join(dataDirectory, 'log'),
    state: join(dataDirectory, 'state'),
    snapshot: join(dataDirectory, 'snapshot'),
    configurations: join(dataDirectory, 'configurations'),
    ceremony: join(dataDirectory, 'ceremony'),
    join: join(dataDirectory, 'join'),
    inheritance: join(dataDirectory, 'inheritance'),
    earlyCopy: join(dataDirectory, 'inheritance.copy'),
    inherited: join(dataDirectory, 'inherited.json'),
    linkRules: join(dataDirectory, 'link-rules.json'),
    holds: join(dataDirectory, 'holds.json'),
    halted: join(dataDirectory, 'halted'),
  }
}
