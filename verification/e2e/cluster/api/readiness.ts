/** A node or a pod, as far as its readiness goes. */
export interface WithConditions {
  readonly status?: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[]
  }
}

/** Whether its condition Ready is true. */
export function isReady({ status }: WithConditions): boolean {
  return (
    status?.conditions?.some((each) => each.type === 'Ready' && each.status === 'True') ?? false
  )
}
