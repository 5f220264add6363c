import { z } from 'zod'

/**
 * Derives the schema by which stored values are read. It has the fields, types and defaults of the
 * given schema, but none of its bounds, patterns and refinements, since a value may be older than
 * such a rule. It is built when it is first used.
 */
export function withoutRules<Schema extends z.ZodType>(schema: Schema): z.ZodType<z.infer<Schema>> {
  return z.lazy(() => dropChecks(schema)) as z.ZodType<z.infer<Schema>>
}

function dropChecks(schema: z.core.$ZodType): z.core.$ZodType {
  const { _zod: internals } = schema as z.core.$ZodTypes
  const { def } = internals
  return z.clone(schema, z.core.util.mergeDefs(def, { checks: [] }, dropInnerChecks(def)))
}

function dropInnerChecks(def: z.core.$ZodTypes['_zod']['def']): object {
  if ('innerType' in def) return { innerType: dropChecks(def.innerType) }
  if (def.type === 'array') return { element: dropChecks(def.element) }
  if (def.type === 'union') return { options: def.options.map(dropChecks) }
  if (def.type === 'record')
    return { keyType: dropChecks(def.keyType), valueType: dropChecks(def.valueType) }
  if (def.type !== 'object') return {}
  const fields = Object.entries(def.shape).map(([name, field]) => [name, dropChecks(field)])
  return { shape: Object.fromEntries(fields) }
}
