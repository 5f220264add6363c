import { KubeConfig, type User } from '@kubernetes/client-node'
import { existsSync, readFileSync } from 'node:fs'
import { delimiter, dirname, resolve, sep } from 'node:path'
import { parse } from 'yaml'

/**
 * Merges the files of a `KUBECONFIG` as kubectl does: the first file that sets the current context
 * or defines a name wins, and missing files are skipped. The client of Kubernetes has other rules
 * (verification/findings/client-node-kubeconfig-merge.sh).
 */
export function loadKubeconfigs(list: string): KubeConfig {
  const files = list.split(delimiter).filter((file) => existsSync(file))
  if (files.length === 0) throw new Error(`no file of KUBECONFIG exists (${list})`)
  const parts = files.map(loadFile)
  const merged = new KubeConfig()
  merged.loadFromOptions({
    clusters: firstByName(parts.flatMap(({ clusters }) => clusters)),
    users: firstByName(parts.flatMap(({ users }) => users)),
    contexts: firstByName(parts.flatMap(({ contexts }) => contexts)),
    currentContext: parts.map(({ currentContext }) => currentContext).find(Boolean) ?? '',
  })
  return merged
}

function loadFile(file: string): KubeConfig {
  const config = new KubeConfig()
  const text = readFileSync(file, 'utf8')
  if (parse(text) === null) return config
  const folder = dirname(resolve(file))
  config.loadFromString(text)
  config.makePathsAbsolute(folder)
  config.users = config.users.map((user) => resolvePluginPath(folder, user))
  return config
}

/**
 * Resolves the path of a credential plugin relative to its kubeconfig. A bare name is found in
 * PATH.
 */
function resolvePluginPath(folder: string, user: User): User {
  const command: unknown = user.exec?.command
  if (typeof command !== 'string' || !command.includes(sep)) return user
  return { ...user, exec: { ...user.exec, command: resolve(folder, command) } }
}

function firstByName<T extends { readonly name: string }>(all: readonly T[]): T[] {
  return all.filter((each) => all.find(({ name }) => name === each.name) === each)
}
