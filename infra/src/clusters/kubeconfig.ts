import * as pulumi from '@pulumi/pulumi'
import { parse } from 'yaml'
import { z } from 'zod'

/** What a kubeconfig is made of. */
export interface KubeconfigParts {
  readonly name: string
  readonly server: pulumi.Input<string>
  /** Base64 of the PEM. */
  readonly authority: pulumi.Input<string>
  /** A `user` entry: a token, or a command that gets one. */
  readonly user: pulumi.Input<object>
}

/**
 * A kubeconfig as text, secret. The user's name is the cluster's: clients that keep credentials by
 * user name would mix up clusters otherwise.
 */
export function kubeconfigOf({
  name,
  server,
  authority,
  user,
}: KubeconfigParts): pulumi.Output<string> {
  const text = pulumi.all([server, authority, user]).apply(([address, certificate, credentials]) =>
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name, cluster: { server: address, 'certificate-authority-data': certificate } }],
      users: [{ name, user: credentials }],
      contexts: [{ name, context: { cluster: name, user: name } }],
      'current-context': name,
    }),
  )
  return pulumi.secret(text)
}

/** Runs a cloud's own command for a token, which is never stored. */
export function execUser(command: string, words: readonly string[]): object {
  return {
    exec: {
      apiVersion: 'client.authentication.k8s.io/v1beta1',
      command,
      args: words,
      interactiveMode: 'Never',
    },
  }
}

const Kubeconfig = z.looseObject({
  'current-context': z.string(),
  contexts: z.array(
    z.looseObject({
      name: z.string(),
      context: z.looseObject({ cluster: z.string(), user: z.string() }),
    }),
  ),
  clusters: z.array(
    z.looseObject({
      name: z.string(),
      cluster: z.looseObject({
        server: z.url(),
        'certificate-authority': z.string().optional(),
        'certificate-authority-data': z.string().optional(),
        'insecure-skip-tls-verify': z.boolean().optional(),
      }),
    }),
  ),
  users: z.array(
    z.looseObject({
      name: z.string(),
      user: z.looseObject({
        token: z.string().optional(),
        exec: z.looseObject({ command: z.string() }).nullish(),
        'client-certificate-data': z.string().optional(),
        'client-key-data': z.string().optional(),
      }),
    }),
  ),
})

/** The cluster and the user that clients take of a kubeconfig, which may have many. */
export interface CurrentContext {
  readonly cluster: z.infer<typeof Kubeconfig>['clusters'][number]['cluster']
  readonly user: z.infer<typeof Kubeconfig>['users'][number]['user']
}

/** The current context, or what is wrong with the text, to follow its name in a sentence. */
export function parseKubeconfig(text: string): CurrentContext | string {
  const config = Kubeconfig.safeParse(parseYaml(text)).data
  if (config === undefined) return 'is not a kubeconfig'
  const context = config.contexts.find(({ name }) => name === config['current-context'])?.context
  const cluster = config.clusters.find(({ name }) => name === context?.cluster)?.cluster
  const user = config.users.find(({ name }) => name === context?.user)?.user
  return cluster === undefined || user === undefined
    ? 'has no current context with a cluster and a user'
    : { cluster, user }
}

function parseYaml(text: string): unknown {
  try {
    return parse(text)
  } catch {
    // What is not YAML is no kubeconfig either; the caller says so.
    return null
  }
}
