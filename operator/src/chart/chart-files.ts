/**
 * Generates the files of the Helm charts that follow from the operator's code;
 * `operator/generate.ts` calls it for `npm run generate`.
 *
 * The chart `shardnet-crds` gets a CRD for each kind, and the ClusterRoles of `user-roles.ts`,
 * which Kubernetes adds to its roles `view`, `edit` and `admin`. The chart `shardnet-operator` gets
 * the schema of its values from `values.ts`, and lists of RBAC rules from the table in `rbac.ts`,
 * which its templates put into Roles and ClusterRoles. A permission that a controller needs has to
 * be in that table. The table lets the operator read Secrets by name but not list them, and has no
 * wildcard.
 */
import { stringify } from 'yaml'
import { isKind } from '../api/document.ts'
import { customResourceOf, namesOfKind } from '../crd/custom-resource.ts'
import { policyRules, type Right, rights } from './rbac.ts'
import { userRoles } from './user-roles.ts'
import { valuesSchema } from './values.ts'

interface ChartFile {
  readonly path: string
  readonly content: string
}

const YAML = { lineWidth: 120, aliasDuplicateObjects: false } as const

export function chartFiles(): readonly ChartFile[] {
  return [...kindFiles(), userRolesFile(), ...rightsFiles(), schemaFile()]
}

function kindFiles(): readonly ChartFile[] {
  const kinds = Object.keys(namesOfKind).filter(isKind)
  return kinds.map((kind) => ({
    path: `charts/shardnet-crds/templates/${namesOfKind[kind].plural}.yaml`,
    content: stringify(customResourceOf(kind), YAML),
  }))
}

function userRolesFile(): ChartFile {
  const documents = userRoles().map((object) => stringify(object, YAML))
  return {
    path: 'charts/shardnet-crds/templates/user-roles.yaml',
    content: documents.join('---\n'),
  }
}

/** One file for each holder and scope, which the templates of the chart choose from. */
function rightsFiles(): readonly ChartFile[] {
  const of = (holder: Right['holders'][number], scope: Right['scope']) =>
    rights.filter((each) => each.scope === scope && each.holders.includes(holder))
  const unique = (some: readonly Right[]) => [...new Set(some)]
  const chosen: Readonly<Record<string, readonly Right[]>> = {
    'hub-rules': of('hub', 'namespace'),
    'member-rules': of('member', 'namespace'),
    'hub-remote-rules': of('hubRemote', 'namespace'),
    'both-rules': unique([...of('hub', 'namespace'), ...of('member', 'namespace')]),
    'own-rules': of('hub', 'own'),
    'exposure-rules': [...of('member', 'cluster'), ...of('hub', 'cluster')],
  }
  return Object.entries(chosen).map(([name, some]) => ({
    path: `charts/shardnet-operator/files/${name}.yaml`,
    content: stringify(policyRules(some), YAML),
  }))
}

function schemaFile(): ChartFile {
  return {
    path: 'charts/shardnet-operator/values.schema.json',
    content: `${JSON.stringify(valuesSchema(), null, 2)}\n`,
  }
}
