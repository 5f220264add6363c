import { blob } from './blob.ts'
import { cells } from './cells.ts'
import { hotAccount } from './hot-account.ts'
import { payments } from './payments.ts'

/**
 * The profiles that draw by themselves; `mix` and `trace` choose among them. A new profile is a
 * file and a line here: document, command line, mixes and traces follow.
 */
export const simpleProfiles = { payments, 'hot-account': hotAccount, cells, blob } as const
export type SimpleProfileName = keyof typeof simpleProfiles

/** The profiles that a mix or a trace may name. `Trace.kinds` holds indexes into this list. */
// The keys of a constant object are what its type says.
export const simpleProfileNames = Object.keys(simpleProfiles) as readonly SimpleProfileName[]
