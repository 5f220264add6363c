import { blob } from './blob.ts'
import { cells } from './cells.ts'
import { hotAccount } from './hot-account.ts'
import { payments } from './payments.ts'

/**
 * The basic workload profiles by name, which `mix` can combine. A profile that is added here also
 * appears in the LoadTest's schema and on the command line.
 */
export const simpleProfiles = { payments, 'hot-account': hotAccount, cells, blob } as const
export type SimpleProfileName = keyof typeof simpleProfiles

/** The profiles that a mix may name. */
// The keys of a constant object are what its type says.
export const simpleProfileNames = Object.keys(simpleProfiles) as readonly SimpleProfileName[]
