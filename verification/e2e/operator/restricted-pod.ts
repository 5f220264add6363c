/** A pod as its template says it, as far as its security and its resources are asked about. */
export interface PodTemplate {
  readonly securityContext?: {
    readonly runAsNonRoot?: boolean
    readonly runAsUser?: number
    readonly seccompProfile?: { readonly type: string }
  }
  readonly hostNetwork?: boolean
  readonly hostPID?: boolean
  readonly hostIPC?: boolean
  readonly containers: readonly ContainerTemplate[]
  readonly volumes?: readonly Readonly<Record<string, unknown>>[]
}

interface ContainerTemplate {
  readonly name: string
  readonly env?: readonly { readonly name: string }[]
  readonly securityContext?: {
    readonly allowPrivilegeEscalation?: boolean
    readonly readOnlyRootFilesystem?: boolean
    readonly privileged?: boolean
    readonly capabilities?: { readonly drop?: readonly string[]; readonly add?: readonly string[] }
  }
  readonly resources?: {
    readonly requests?: Readonly<Record<string, string>>
    readonly limits?: Readonly<Record<string, string>>
  }
}

/**
 * How a pod falls short of the restricted Pod Security profile, a read-only root file system and a
 * memory limit.
 */
export function looseEndsOf(pod: PodTemplate): readonly string[] {
  const { securityContext = {} } = pod
  const said: readonly (readonly [boolean, string])[] = [
    [securityContext.runAsNonRoot !== true, 'may run as root'],
    [(securityContext.runAsUser ?? 0) === 0, 'names no user but root'],
    [securityContext.seccompProfile?.type !== 'RuntimeDefault', 'has no seccomp profile'],
    [pod.hostNetwork === true, 'uses the network of its machine'],
    [pod.hostPID === true || pod.hostIPC === true, 'sees the processes of its machine'],
    [(pod.volumes ?? []).some((volume) => 'hostPath' in volume), 'mounts a folder of its machine'],
  ]
  const ofPod = said.flatMap(([isLoose, words]) => (isLoose ? [words] : []))
  return [...ofPod, ...pod.containers.flatMap(looseEndsOfContainer)]
}

function looseEndsOfContainer({
  name,
  securityContext = {},
  resources = {},
}: ContainerTemplate): readonly string[] {
  const { capabilities = {} } = securityContext
  const said: readonly (readonly [boolean, string])[] = [
    [securityContext.allowPrivilegeEscalation !== false, 'may gain privileges'],
    [securityContext.privileged === true, 'is privileged'],
    [securityContext.readOnlyRootFilesystem !== true, 'may write its root'],
    [capabilities.drop?.includes('ALL') !== true, 'keeps capabilities'],
    [(capabilities.add ?? []).length > 0, 'gets capabilities'],
    [resources.requests?.['cpu'] === undefined, 'asks for no processor time'],
    [resources.requests?.['memory'] === undefined, 'asks for no memory'],
    [resources.limits?.['memory'] === undefined, 'has no limit of memory'],
  ]
  return said.flatMap(([isLoose, words]) => (isLoose ? [`${name} ${words}`] : []))
}
