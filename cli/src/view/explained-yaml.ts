import { type Document as OurDocument, jsonSchemaOf, kubectlTags } from '@shardnet/operator/api'
import { Document, isMap, isScalar } from 'yaml'

/**
 * A document as YAML that kubectl reads alike, each field with its description as a comment. The
 * fields that are not set follow their group as comments.
 */
export function explainedYaml(document: OurDocument): string {
  const yaml = new Document(document, { compat: kubectlTags })
  const schema = jsonSchemaOf(document.kind)
  explain(yaml.contents, schema, 0)
  return yaml.toString({ lineWidth: 0 })
}

/** The top-level fields that get no comment. */
const UNEXPLAINED = new Set(['apiVersion', 'kind', 'metadata'])

function explain(node: unknown, schema: unknown, depth: number): void {
  if (!isMap(node)) return
  for (const { key, value } of node.items) {
    const name = isScalar(key) ? String(key.value) : ''
    const field = fieldOf(fieldOf(schema, 'properties'), name)
    const description = fieldOf(field, 'description')
    const isHead = depth === 0 && UNEXPLAINED.has(name)
    if (isScalar(key) && typeof description === 'string' && !isHead)
      key.commentBefore = ` ${description}`
    if (!isHead) explain(value, field, depth + 1)
  }
  const unset = propertiesOf(schema).filter(([name]) => depth > 0 && !node.has(name))
  if (unset.length > 0) node.comment = unset.flatMap(unsetLines).join('\n')
}

function unsetLines([name, field]: readonly [string, unknown]): readonly string[] {
  const inner = propertiesOf(fieldOf(field, 'items') ?? field).map(([each]) => each)
  const description = fieldOf(field, 'description')
  return [
    ` ${name} (not set): ${typeof description === 'string' ? description : ''}`.trimEnd(),
    ...(inner.length === 0 ? [] : [`   Its fields: ${inner.join(', ')}`]),
  ]
}

function propertiesOf(schema: unknown): readonly (readonly [string, unknown])[] {
  return Object.entries(fieldOf(schema, 'properties') ?? {})
}

function fieldOf(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined
}
