/**
 * The checks that `main.ts` runs before it declares a resource, because a launch that fails midway
 * costs money until it is destroyed. They change nothing in a cloud or a cluster. This file checks
 * each cloud's credentials, and the kubeconfig of each existing cluster (`kubeconfig-check.ts`).
 * `launch-check.ts` checks placeholders, programs, the image and this machine's address.
 * `quotas.ts` compares what the stack needs (`quota-needs.ts`) with the quotas that the settings or
 * the clouds state (`quota-answers.ts`), and warns of one that stays unknown.
 * `machine-offers.ts` asks whether the account may use the machine types, and `namespace-check.ts`
 * whether an existing cluster has the stack's namespaces already.
 *
 * `change-check.ts` guards a running testnet's ledger against accidents. Pulumi changes machines
 * before the Testnet that depends on them, so an `up` could remove validators that a resharding
 * still needs. The check compares the settings with what `deployed.ts` reads from the stack's state
 * and from the hub. `stack-record.ts` keeps in that state what one `up` decides and the next has to
 * know, such as when the machines expire. `aks-check.ts` refuses what Azure cannot change,
 * `deployed-pools.ts` reads the pools that exist, and `zones.ts` keeps them where their volumes
 * are.
 */

import { formatConfigKey, type Problem } from '../config/problem.ts'
import type { ManagedCloud, StackConfig } from '../config/stack-config.ts'
import { checkKubeconfig } from './kubeconfig-check.ts'
import { isProgramInstalled } from './programs.ts'
import { type CloudCommandRunner, describeCommandError } from './quota-answers.ts'

/**
 * The result of checking the clouds' credentials and the existing clusters, before anything is
 * created.
 */
export interface PreflightResult {
  readonly problems: readonly Problem[]
  /** Texts of the kubeconfigs of existing clusters, by the index of their entry. */
  readonly kubeconfigs: ReadonlyMap<number, string>
  /** The API server URLs of existing clusters, by the index of their entry. */
  readonly servers: ReadonlyMap<number, string>
}

/**
 * Checks the credentials of every cloud and the version of every existing cluster,
 * concurrently and read-only.
 */
export async function runPreflight(
  config: StackConfig,
  ask: CloudCommandRunner,
): Promise<PreflightResult> {
  const { clouds } = config
  const kubeconfigs = new Map<number, string>()
  const servers = new Map<number, string>()
  const found = await Promise.all(
    clouds.map(async (cloud, index): Promise<readonly Problem[]> => {
      if (cloud.cloud === 'existing') {
        const checked = await checkKubeconfig(cloud.kubeconfigFile)
        if (checked.kind === 'problem')
          return [
            { key: formatConfigKey(['clouds', index, 'kubeconfigFile']), text: checked.problem },
          ]
        kubeconfigs.set(index, checked.text)
        servers.set(index, checked.server)
        return []
      }
      const refusal = (await checkProviderCredentials(cloud)) ?? (await checkCliLogin(cloud, ask))
      return refusal === null
        ? []
        : [
            {
              key: formatConfigKey(['clouds', index]),
              text: `${cloud.cloud} refuses the credentials: ${refusal}`,
            },
          ]
    }),
  )
  return { problems: found.flat(), kubeconfigs, servers }
}

/**
 * Checks the login of a cloud's own command, which kubeconfigs and `destroy` run. It may differ
 * from the provider's, as on Google Cloud. Returns the error, or null if the command works or is
 * missing, which is reported elsewhere.
 */
async function checkCliLogin(
  { cloud, region }: ManagedCloud,
  ask: CloudCommandRunner,
): Promise<string | null> {
  if (cloud === 'azure') return null
  const [command, ...words] =
    cloud === 'aws'
      ? (['aws', 'sts', 'get-caller-identity', '--region', region] as const)
      : (['gcloud', 'auth', 'print-access-token', '--quiet'] as const)
  if (!isProgramInstalled(command)) return null
  const login = cloud === 'aws' ? '`aws configure` or `aws sso login`' : '`gcloud auth login`'
  return ask(command, words).then(
    () => null,
    (error: unknown) =>
      `the command ${command} fails (${describeCommandError(error)}). Run ${login}`,
  )
}

/**
 * Checks that the cloud accepts the provider's credentials, and returns the error or null. The SDKs
 * are large, so each is loaded on demand.
 */
async function checkProviderCredentials(cloud: ManagedCloud): Promise<string | null> {
  try {
    switch (cloud.cloud) {
      case 'aws': {
        const { getCallerIdentity } = await import('@pulumi/aws/getCallerIdentity.js')
        await getCallerIdentity({})
        return null
      }
      case 'gcp': {
        const { getClientConfig } = await import('@pulumi/gcp/organizations/index.js')
        await getClientConfig()
        return null
      }
      case 'azure': {
        const { getClientConfig } = await import('@pulumi/azure-native/authorization/index.js')
        await getClientConfig()
        return null
      }
    }
  } catch (error) {
    const text = error instanceof Error ? error.message : String(error)
    // Pulumi's provider needs a region, even to ask who we are.
    if (cloud.cloud === 'aws' && /missing region/i.test(text)) return 'set AWS_REGION to any region'
    return text.split('\n')[0] ?? 'refused'
  }
}
