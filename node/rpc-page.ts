/**
 * Makes the part of docs/reference/rpc.md that lists the methods, from their table in
 * `client/src/rpc`. Parameters and results are described from their JSON Schema, which says what is
 * on the wire. The methods in `WITHOUT_FIELDS` get only their description. The text outside the two
 * markers is written by hand, and stays.
 *
 * `states-page.ts` likewise makes the table of docs/reference/states.md. `generate.ts` returns both
 * pages, and the test vectors of `protocol/spec`, to `npm run generate`.
 */
import { z } from 'zod'
import {
  type MethodDefinition,
  type RpcMethod,
  rpcMethods,
  subscriptionMethods,
} from '@shardnet/client/rpc'

/** What we read of a JSON Schema. */
interface Shape {
  readonly title?: string
  readonly description?: string
  readonly default?: unknown
  readonly type?: string | readonly string[]
  readonly const?: unknown
  readonly enum?: readonly unknown[]
  readonly anyOf?: readonly Shape[]
  readonly properties?: Readonly<Record<string, Shape>>
  readonly items?: Shape
}

const BEGIN = '<!-- methods: made from client/src/rpc/rpc-methods.ts by `npm run generate` -->'
const END = '<!-- /methods -->'

/** The methods that the client library and the platform call for their own work. */
const WITHOUT_FIELDS: ReadonlySet<string> = new Set<RpcMethod>([
  'shardnet_getGenesis',
  'shardnet_getReceipts',
  'shardnet_getNewestHeader',
  'shardnet_getConfigurations',
  'shardnet_getEndpoints',
  'shardnet_callSigned',
  'shardnet_findTag',
  'shardnet_watch',
  'shardnet_fetchState',
  'shardnet_fetchCopy',
  'shardnet_getEvmBlocks',
])

/**
 * `docs/reference/rpc.md` with its part on methods as the table of methods has it; the rest stays.
 */
export function rpcPage(page: string): string {
  const begin = page.indexOf(BEGIN)
  const end = page.indexOf(END)
  if (begin < 0 || end < begin)
    throw new Error('docs/reference/rpc.md has no place for the methods')
  const sections = Object.entries({ ...rpcMethods, ...subscriptionMethods }).map(sectionOf)
  return `${page.slice(0, begin)}${BEGIN}\n\n${sections.join('\n\n')}\n\n${page.slice(end)}`
}

function sectionOf([name, method]: [string, MethodDefinition]): string {
  const { text, params, result, notices = {} } = method
  const fields = [
    shown('Parameters', params),
    shown('Result', result),
    ...Object.entries(notices).map(([topic, notice]) => shown(`Notices of \`${topic}\``, notice)),
  ]
  const parts = [`### ${name}`, text, ...(WITHOUT_FIELDS.has(name) ? [] : fields)]
  return parts.filter((part) => part !== '').join('\n\n')
}

/**
 * A list of the fields, or one line for a value that is no object. An empty object has no text.
 */
function shown(title: string, schema: z.ZodType): string {
  // What is on the wire, as a standard describes it.
  const shape = z.toJSONSchema(schema, { io: 'input' }) as Shape
  const { properties } = shape.items ?? shape.anyOf?.[0] ?? shape
  if (properties === undefined) return `${title}: ${wordsOf(shape)}.`
  if (Object.keys(properties).length === 0) return ''
  const kind = shape.items === undefined ? '' : ', a list of'
  const note = shape.description === undefined ? '' : `, ${shape.description}`
  const lines = runsOf(properties).map(
    ({ names, words }) => `- ${namesOf(names).join(', ')}: ${words}`,
  )
  return `${title}${kind}${note}:\n\n${lines.join('\n')}`
}

/** Joins neighbours of one type and description. Callers may rely on the order. */
function runsOf(properties: Readonly<Record<string, Shape>>) {
  const runs: { names: string[]; words: string }[] = []
  for (const [name, field] of Object.entries(properties)) {
    const last = runs.at(-1)
    const words = wordsOf(field)
    if (last?.words === words) last.names.push(name)
    else runs.push({ names: [name], words })
  }
  return runs
}

function wordsOf(shape: Shape): string {
  const standard =
    shape.default === undefined ? '' : `, by default ${JSON.stringify(shape.default)}`
  const description = shape.description === undefined ? '' : `; ${shape.description}`
  return `${typeOf(shape)}${standard}${description}`
}

function typeOf({ title, anyOf, properties, items, ...value }: Shape): string {
  if (title !== undefined) return title
  if (anyOf !== undefined) return anyOf.map(typeOf).join(' or ')
  if (properties !== undefined) return namesOf(Object.keys(properties)).join(', ')
  if (items !== undefined) return `list of ${typeOf(items)}`
  const values = value.enum ?? (value.const === undefined ? undefined : [value.const])
  return values === undefined ? [value.type].flat().join(' or ') : namesOf(values).join(' or ')
}

function namesOf(values: readonly unknown[]): readonly string[] {
  return values.map((value) => `\`${String(value)}\``)
}
