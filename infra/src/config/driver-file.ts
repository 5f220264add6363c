import { existsSync } from 'node:fs'
import { z } from 'zod'
import type { Problem } from './problem.ts'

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

/** Checks that the project has the driver that a stack's settings name. */
export function checkDriverFile(raw: Readonly<Record<string, unknown>>): readonly Problem[] {
  const file = findDriverFile(raw)
  if (file === undefined || existsSync(file)) return []
  const text = `expected a file of the project, got ${file}`
  return [{ key: 'shardnet:testnet.program.chain.kind', text }]
}
