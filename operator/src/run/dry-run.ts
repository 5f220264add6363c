import { structuredPatch } from 'diff'
import type { Logger } from 'pino'
import { stringify } from 'yaml'
import { TEMPLATE_ANNOTATION } from '../objects/kept-template.ts'
import type { KubernetesObject } from '../objects/kubernetes-object.ts'
import type { OperatorConfig } from '../operator-config.ts'
import type { ApiClient } from '../client/api-client.ts'
import { isApiError } from '../client/api-error.ts'
import type { ClusterAccess } from '../client/cluster-access.ts'
import { ClusterSession } from '../client/cluster-session.ts'
import { OperatorMetrics } from '../client/operator-metrics.ts'
import { resourceOf } from '../client/resource.ts'
import { checkKinds, createRoles, namespacesOf } from './run-operator.ts'
import type { PlannedWrite } from '../client/writer.ts'

export interface DryRunOptions {
  readonly config: OperatorConfig
  readonly access: ClusterAccess
  readonly logger: Logger
}

/** What the operator would write next, as a diff against what is there. Nothing is written. */
export async function printPlan({ config, access, logger }: DryRunOptions): Promise<string> {
  const metrics = new OperatorMetrics()
  const writes: PlannedWrite[] = []
  const sessionOptions = {
    metrics,
    mayWrite: () => false,
    instead: (write: PlannedWrite) => void writes.push(write),
    onError: (what: string, error: Error) => logger.warn(`${what}: ${error.message}`),
  }
  const session = new ClusterSession({
    ...sessionOptions,
    access,
    namespaces: namespacesOf(config),
  })
  await checkKinds(session)
  const roles = createRoles({
    config,
    session,
    metrics,
    identity: 'dry-run',
    logger,
    mayWrite: () => false,
    sessionOptions,
  })
  session.start()
  try {
    await session.synced()
    for (const role of roles) await role.once()
    const texts = await Promise.all(writes.map((write) => plannedWriteText(write, access.server)))
    const shown = texts.filter((text) => text !== '')
    return shown.length === 0 ? 'Nothing to do.\n' : `${shown.join('\n')}\n`
  } finally {
    await Promise.all(roles.map((role) => role.stop()))
    await session.stop()
  }
}

async function plannedWriteText(
  { verb, object, client }: PlannedWrite,
  ownServer: string,
): Promise<string> {
  const { namespace = '', name } = object.metadata
  const place = client.server === ownServer ? '' : ` at ${client.server}`
  const title = `${verb} ${object.kind} ${namespace}/${name}${place}`
  if (verb !== 'apply') return title
  const wanted = object as KubernetesObject
  const found = await findOf(wanted, client)
  // The operator's own account may apply more than it may read one by one.
  if (found === 'unreadable')
    return `${title}\n  the existing object may not be read, so no diff is shown`
  const lines = diffOf(shown(found === null ? {} : onlyOurs(wanted, found)), shown(wanted))
  return lines.length === 0 ? '' : [title, ...lines.map((line) => `  ${line}`)].join('\n')
}

async function findOf(
  object: KubernetesObject,
  client: ApiClient,
): Promise<KubernetesObject | 'unreadable' | null> {
  try {
    return await client.find(resourceOf(object), object.metadata)
  } catch (error) {
    if (isApiError(error, 403)) return 'unreadable'
    throw error
  }
}

/** Of what was found, the fields that we would write. */
function onlyOurs(wanted: unknown, found: unknown): unknown {
  if (Array.isArray(wanted) && Array.isArray(found)) {
    return found.map((each: unknown, index) => onlyOurs(wanted[index] ?? each, each))
  }
  const isBoth = [wanted, found].every(
    (each) => typeof each === 'object' && each !== null && !Array.isArray(each),
  )
  if (!isBoth) return found
  const fields = Object.entries(wanted as object).flatMap(([name, value]) => {
    const there: unknown = Reflect.get(found as object, name)
    return there === undefined ? [] : [[name, onlyOurs(value, there)] as const]
  })
  return Object.fromEntries(fields)
}

const CONTEXT_LINES = 2

/** The changed lines of two texts with some context, and `…` between hunks; empty if equal. */
function diffOf(before: string, after: string): readonly string[] {
  const { hunks } = structuredPatch('', '', before, after, '', '', { context: CONTEXT_LINES })
  return hunks.flatMap(({ lines }, index) => [
    ...(index === 0 ? [] : ['…']),
    ...lines.map((line) => `${line.slice(0, 1)} ${line.slice(1)}`),
  ])
}

const LINE_CHARACTERS = 120

/** Renders an object as YAML, hiding the data of Secrets and binary data. */
function shown(value: unknown): string {
  if (typeof value === 'object' && value !== null && Object.keys(value).length === 0) return ''
  const hidden = { ...(value as Record<string, unknown>) }
  if (hidden['kind'] === 'Secret' && hidden['data'] !== undefined) hidden['data'] = '(hidden)'
  if (hidden['binaryData'] !== undefined) hidden['binaryData'] = '(compressed)'
  // It repeats the pod template in one line.
  const replacer = (key: unknown, field: unknown) =>
    key === TEMPLATE_ANNOTATION ? '(copy)' : field
  return stringify(hidden, replacer, { lineWidth: LINE_CHARACTERS, aliasDuplicateObjects: false })
}
