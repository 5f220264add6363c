import { execFileSync } from 'node:child_process'

/** The state of the sources that a result came from. Both fields are null without git. */
export interface Checkout {
  readonly commit: string | null
  /** Whether a tracked file differs from that commit. */
  readonly isDirty: boolean | null
}

/** Call it before a run: the checkout may change during the hours that one takes. */
export function readCheckout(): Checkout {
  const git = (...words: string[]): string =>
    execFileSync('git', words, { cwd: import.meta.dirname, encoding: 'utf8', stdio: 'pipe' }).trim()
  try {
    return {
      commit: git('rev-parse', 'HEAD'),
      isDirty: git('status', '--porcelain', '-uno') !== '',
    }
  } catch {
    // A downloaded archive, or a machine without git.
    return { commit: null, isDirty: null }
  }
}
