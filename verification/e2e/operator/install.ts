import { join } from 'node:path'
import type { Cluster } from '../cluster/cluster.ts'
import { SHARDNET_IMAGE } from '../image/image-archive.ts'

export const CHARTS = join(import.meta.dirname, '..', '..', '..', 'charts')
export const RELEASE = 'shardnet-operator'
/** Where users have the operator and their testnets. */
export const NAMESPACE = 'shardnet'
const TOKEN_SECONDS = 4 * 3_600

/** By the paths of a chart's values. */
export type Values = Readonly<Record<string, unknown>>

export interface Installation {
  /** Of the release; testnets live there as well unless `namespaces` says otherwise. */
  readonly namespace: string
  readonly values?: Values
}

/** Installs kinds and operator as a user does: two charts, one command each. */
export async function install(cluster: Cluster, installation: Installation): Promise<void> {
  await installKinds(cluster)
  await installOperator(cluster, installation)
}

/** Once in a cluster. */
export async function installKinds(cluster: Cluster): Promise<void> {
  const chart = join(CHARTS, 'shardnet-crds')
  await cluster.mustRun('helm', ['upgrade', '--install', 'shardnet-crds', chart])
  const established = ['--for=condition=Established', '--timeout=60s']
  await cluster.mustRun('kubectl', ['wait', 'crd', '--all', ...established])
}

/** Where the kinds are there already. */
export async function installOperator(
  cluster: Cluster,
  { namespace, values = {} }: Installation,
): Promise<void> {
  const [repository = '', tag = ''] = SHARDNET_IMAGE.split(':')
  const settings = { 'image.repository': repository, 'image.tag': tag, ...values }
  const chart = join(CHARTS, 'shardnet-operator')
  const place = ['--namespace', namespace, '--create-namespace']
  const words = ['upgrade', '--install', RELEASE, chart, ...place, ...settingsOf(settings)]
  await cluster.mustRun('helm', words)
}

/** As words of a helm command. */
export function settingsOf(values: Values): readonly string[] {
  return Object.entries(values).map(
    ([name, value]) => `--set-json=${name}=${JSON.stringify(value)}`,
  )
}

/**
 * A token of the operator's own service account: what runs with it has the chart's rights and no
 * others.
 */
export async function operatorToken(cluster: Cluster, namespace: string): Promise<string> {
  const { status } = (await cluster.api.must({
    method: 'POST',
    path: `/api/v1/namespaces/${namespace}/serviceaccounts/${RELEASE}/token`,
    body: {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'TokenRequest',
      spec: { expirationSeconds: TOKEN_SECONDS },
    },
  })) as { readonly status: { readonly token: string } }
  return status.token
}
