import { statSync } from 'node:fs'
import { basename } from 'node:path'
import { z } from 'zod'
import type { Problem } from './problem.ts'

/** A ConfigMap holds 1 MiB. */
const DRIVER_BYTES_MAX = 1_000_000

const Uploaded = z.object({
  testnet: z.object({
    program: z.object({ chain: z.object({ kind: z.string().regex(/\.m?[jt]s$/) }) }),
  }),
  load: z.object({ workloadConfigMap: z.undefined().optional() }).nullish(),
})

/**
 * Finds the path of a program's driver in the specs of a Testnet and its load; undefined if there
 * is none, or if the load names a ConfigMap that has it.
 */
export function findDriverFile(specs: { testnet?: unknown; load?: unknown }): string | undefined {
  return Uploaded.safeParse(specs).data?.testnet.program.chain.kind
}

/** Says why no ConfigMap can be made of a driver's file; null if one can. */
export function explainUnfitDriver(file: string): string | null {
  const found = statSync(file, { throwIfNoEntry: false })
  if (!found?.isFile()) return `expected a file of the project, got ${file}`
  if (found.size > DRIVER_BYTES_MAX) return `expected a file below 1 MB, got ${found.size} bytes`
  if (/[^-.\w]/.test(basename(file)))
    return `expected a file named with letters, digits and -._, got ${basename(file)}`
  return null
}

/** Checks that the project has the driver that a stack's settings name. */
export function checkDriverFile(raw: Readonly<Record<string, unknown>>): readonly Problem[] {
  const file = findDriverFile(raw)
  const text = file === undefined ? null : explainUnfitDriver(file)
  return text === null ? [] : [{ key: 'shardnet:testnet.program.chain.kind', text }]
}
