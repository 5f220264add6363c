import { LogLevel } from '@shardnet/node/config'
import { hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { z } from 'zod'

/** The schema of a boolean setting: a flag without a value, or the text of a variable. */
const toggle = z.union([z.boolean(), z.stringbool()], { error: 'true or false' }).default(false)

/** The operator's settings. Each has a variable; `shardnet operator` has flags for some. */
export const OperatorConfig = z.strictObject({
  role: z
    .enum(['hub', 'member', 'both'], { error: 'hub, member or both' })
    .default('both')
    .describe('hub reconciles Testnets, member reconciles Shards, both does both in one cluster.'),
  namespaces: z
    .string()
    .default('')
    .transform((text) => text.split(',').filter((name) => name !== ''))
    .describe('Namespaces that the operator watches, separated by commas; none means all of them.'),
  namespace: z
    .string()
    .min(1)
    .optional()
    .describe('Namespace of the leader election Lease; by default that of the context.'),
  lease: z
    .string()
    .min(1)
    .default('shardnet-operator')
    .describe('Name of the leader election Lease.'),
  leaseSeconds: z.coerce
    .number()
    .int()
    .min(5)
    .max(600)
    .default(15)
    .describe('How long the Lease lasts; longer where API servers may be slow.'),
  identity: z.string().min(1).default(hostname()).describe('Identifies this replica.'),
  image: z
    .string()
    .default('')
    .describe('Image of load generators, safety checks, and validators whose Testnet names none.'),
  pod: z
    .string()
    .min(1)
    .optional()
    .describe('Name of the operator’s pod, whose image is the default for `image`.'),
  workers: z.coerce
    .number()
    .int()
    .min(1)
    .max(64)
    .default(8)
    .describe('Objects reconciled at once.'),
  httpPort: z.coerce
    .number()
    .int()
    .min(0)
    .max(65_535)
    .default(8_081)
    .describe('Port of /livez, /readyz and /metrics.'),
  otherChains: toggle.describe('Whether LoadTests may have spec.chain.'),
  ownProfiles: toggle.describe('Whether LoadTests may have the profile module.'),
  ownPrograms: toggle.describe('Whether Testnets may have spec.program.'),
  logLevel: LogLevel.describe('How much the operator logs.'),
  cacheFolder: z
    .string()
    .min(1)
    .default(join(tmpdir(), 'shardnet-operator'))
    .describe('Folder in which account tables are cached.'),
})
export type OperatorConfig = z.infer<typeof OperatorConfig>

/** Variable of the environment that sets a field: `httpPort` is `SHARDNET_HTTP_PORT`. */
function toVariableName(field: string): string {
  return `SHARDNET_${field.replace(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase()}`
}

/** The error for an invalid operator configuration. Its message lists all problems. */
export class OperatorConfigError extends Error {
  override readonly name = 'OperatorConfigError'
}

/**
 * Reads the operator's configuration from `SHARDNET_*` variables and from flags, keyed by field
 * name. Flags take precedence.
 * @throws {OperatorConfigError} with all problems.
 */
export function parseOperatorConfig(
  environment: Readonly<Record<string, string | undefined>>,
  flags: Readonly<Record<string, unknown>>,
): OperatorConfig {
  const fields = Object.keys(OperatorConfig.shape)
  const given = fields.flatMap((field) => {
    const value = flags[field] ?? environment[toVariableName(field)]
    return value === undefined ? [] : [[field, value] as const]
  })
  const parsed = OperatorConfig.safeParse(Object.fromEntries(given))
  if (parsed.success) return parsed.data
  const lines = parsed.error.issues.map(({ path, message }) => {
    const field = String(path[0])
    return `${toVariableName(field)}: expected ${message}, got ${JSON.stringify(Object.fromEntries(given)[field])}`
  })
  throw new OperatorConfigError(lines.join('\n'))
}
