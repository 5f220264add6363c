import { Session } from 'node:inspector'

/** Estimates of what V8 takes for an object without its fields, and for a field or an entry. */
const OBJECT_BYTES = 32
const SLOT_BYTES = 8
/** The declaration of a private field, in the source of a formatted class. */
const PRIVATE_FIELD = /^ +(#\w+)(?![\w(<.]) *(?:=|;|$)/gm
const SHARED = 'shardnetHeapWalk'

const privateFields = new WeakMap<object, readonly string[]>()
let session: Session | null = null

/**
 * Visits everything that the roots keep alive, private fields included, and estimates its bytes.
 * It knows no class, so a new table is counted without a line of code. It sees nothing that only a
 * function holds, and does not enter what `skipped` has.
 */
export function walkHeap(
  roots: readonly unknown[],
  skipped: readonly object[],
  visit: (plain: object) => void,
): number {
  const seen = new Set<object>(skipped)
  let bytes = 0
  let open = [...roots]
  while (open.length > 0) {
    const instances = new Map<readonly string[], object[]>()
    // The list grows while it is read.
    for (const value of open) {
      bytes += SLOT_BYTES + (typeof value === 'string' ? value.length : 0)
      if (typeof value !== 'object' || value === null || seen.has(value)) continue
      seen.add(value)
      bytes += OBJECT_BYTES
      if (ArrayBuffer.isView(value)) bytes += value.byteLength
      else if (value instanceof Map) for (const [key, item] of value) open.push(key, item)
      else if (value instanceof Set || Array.isArray(value))
        for (const item of value) open.push(item)
      else {
        open.push(...Object.values(value))
        const fields = privateFieldsOf(value.constructor)
        if (fields.length === 0) visit(value)
        else if (instances.get(fields)?.push(value) === undefined) instances.set(fields, [value])
      }
    }
    open = readPrivate(instances)
  }
  return bytes
}

function privateFieldsOf(type: object): readonly string[] {
  const known = privateFields.get(type)
  if (known !== undefined) return known
  const source = Function.prototype.toString.call(type)
  const own = [...source.matchAll(PRIVATE_FIELD)].map(([, name = '']) => name)
  const base: unknown = Object.getPrototypeOf(type)
  const fields = typeof base === 'function' ? [...own, ...privateFieldsOf(base)] : own
  privateFields.set(type, fields)
  return fields
}

/** Only a debugger's console may read private fields from outside; one script reads them all. */
function readPrivate(instances: ReadonlyMap<readonly string[], object[]>): unknown[] {
  if (instances.size === 0) return []
  const shared = { lists: [...instances.values()], values: [] as unknown[], isRead: false }
  const loops = [...instances.keys()].map((fields, at) => {
    const reads = fields.map((field) => `${SHARED}.one.${field}`).join()
    return `for (${SHARED}.one of ${SHARED}.lists[${at}]) ${SHARED}.values.push(${reads});`
  })
  if (session === null) (session = new Session()).connect()
  Reflect.set(globalThis, SHARED, shared)
  const script = { expression: `${loops.join('')} ${SHARED}.isRead = true`, replMode: true }
  session.post('Runtime.evaluate', script)
  Reflect.deleteProperty(globalThis, SHARED)
  if (!shared.isRead) throw new TypeError('the inspector did not read the private fields')
  return shared.values
}
