import { type Document as OurDocument, buildJsonSchema, kubectlTags } from '@shardnet/operator/api'
import { Document, isMap, isScalar } from 'yaml'

/**
 * Renders a document as YAML that kubectl reads the same way, with each field's description as a
 * comment. Unset fields follow their group as comments.
 * @param isForCluster whether the unset fields of pods and Services are explained, or only named.
 */
export function renderCommentedYaml(document: OurDocument, isForCluster = false): string {
  const yaml = new Document(document, { compat: kubectlTags })
  const schema = buildJsonSchema(document.kind)
  addComments(yaml.contents, schema, 0, isForCluster)
  return yaml.toString({ lineWidth: 0 })
}

/** The top-level fields of a manifest that get no explanatory comment in the printed YAML. */
const UNEXPLAINED = new Set(['apiVersion', 'kind', 'metadata'])

/** The fields of a spec that mean something only in a cluster. */
const OF_CLUSTERS = new Set([
  'image',
  'priorityClassName',
  'imagePullSecrets',
  'nodeSelector',
  'tolerations',
  'affinity',
  'podMetadata',
  'auxiliaryResources',
  'service',
  'suspend',
  'keepResults',
  'workloadConfigMap',
])

function addComments(node: unknown, schema: unknown, depth: number, isForCluster: boolean): void {
  if (!isMap(node)) return
  for (const { key, value } of node.items) {
    const name = isScalar(key) ? String(key.value) : ''
    const field = readField(readField(schema, 'properties'), name)
    const description = readField(field, 'description')
    const isHead = depth === 0 && UNEXPLAINED.has(name)
    if (isScalar(key) && typeof description === 'string' && !isHead)
      key.commentBefore = ` ${description}`
    if (!isHead) addComments(value, field, depth + 1, isForCluster)
  }
  const unset = listProperties(schema).filter(([name]) => depth > 0 && !node.has(name))
  const folded = unset.filter(([name]) => depth === 1 && !isForCluster && OF_CLUSTERS.has(name))
  const lines = unset.filter((each) => !folded.includes(each)).flatMap(describeUnsetField)
  if (folded.length > 0)
    lines.push(` Not set, and explained with --cluster: ${folded.map(([name]) => name).join(', ')}`)
  if (lines.length > 0) node.comment = lines.join('\n')
}

function describeUnsetField([name, field]: readonly [string, unknown]): readonly string[] {
  const inner = listProperties(readField(field, 'items') ?? field).map(([each]) => each)
  const description = readField(field, 'description')
  return [
    ` ${name} (not set): ${typeof description === 'string' ? description : ''}`.trimEnd(),
    ...(inner.length === 0 ? [] : [`   Its fields: ${inner.join(', ')}`]),
  ]
}

function listProperties(schema: unknown): readonly (readonly [string, unknown])[] {
  return Object.entries(readField(schema, 'properties') ?? {})
}

function readField(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined
}
