/** Limit and use by the cloud's name of a quota. */
export type Quotas = Readonly<Record<string, readonly [limit: number, used: number]>>

/** What accounts have that are not in use; the limits of AWS come from its provider. */
const GCP_REGION: Quotas = {
  CPUS: [64, 0],
  N2_CPUS: [8, 0],
  PREEMPTIBLE_CPUS: [0, 0],
  IN_USE_ADDRESSES: [69, 0],
  SSD_TOTAL_GB: [4_096, 0],
}
const GCP_PROJECT: Quotas = { NETWORKS: [5, 1] }
const AZURE_COMPUTE: Quotas = {
  cores: [350, 0],
  standardDSv4Family: [350, 0],
  standardDSv5Family: [350, 0],
  StandardDsv6Family: [350, 0],
  standardBSFamily: [10, 0],
  lowPriorityCores: [100, 0],
}
const AZURE_NETWORK: Quotas = { PublicIPAddresses: [1_000, 0], VirtualNetworks: [1_000, 0] }

/** How accounts differ from those above. */
export interface Accounts {
  readonly quotas?: Quotas
  /** What `aws ec2` prints for its queries, by its verb. */
  readonly ec2?: Readonly<Record<string, unknown>>
  /** Machine types that the account may not use; on AWS and GCP, not in the second zone. */
  readonly withheld?: readonly string[]
  readonly isOnFreePlan?: boolean
  /** Every question for quotas fails with this message. */
  readonly failure?: string
  /** The command that nobody has logged in to. */
  readonly loggedOut?: string
}

/** What `aws`, `gcloud` and `az` print when they are asked for quotas. */
export function answerCommand(command: string, words: readonly string[], found: Accounts): string {
  const [first = '', second = ''] = words
  const isLogin = first === 'sts' || first === 'auth'
  const stderr = found.loggedOut === command ? 'no account' : isLogin ? undefined : found.failure
  if (stderr !== undefined) throw Object.assign(new Error('exit 1'), { stderr })
  const offer = answerOffer(words, found)
  if (offer !== undefined) return JSON.stringify(offer)
  const rowsOf = (quotas: Quotas) =>
    Object.entries(quotas).map(
      ([name, usual]) => [name, ...(found.quotas?.[name] ?? usual)] as const,
    )
  if (command === 'aws')
    return JSON.stringify(found.ec2?.[second] ?? (second === 'describe-instances' ? [] : 0))
  if (command === 'gcloud') {
    const global = found.quotas?.['CPUS_ALL_REGIONS']
    const ofProject = { ...GCP_PROJECT, ...(global && { CPUS_ALL_REGIONS: global }) }
    const rows = rowsOf(second === 'regions' ? GCP_REGION : ofProject)
    return JSON.stringify({
      quotas: rows.map(([metric, limit, usage]) => ({ metric, limit, usage })),
    })
  }
  return JSON.stringify(
    rowsOf(first === 'vm' ? AZURE_COMPUTE : AZURE_NETWORK).map(([value, limit, used]) => {
      return { name: { value }, limit: String(limit), currentValue: String(used) }
    }),
  )
}

const OFFERED = {
  aws: ['t3.small', 't3.medium', 't3.large', 't3.xlarge', 't3.2xlarge', 'm7i.2xlarge'],
  gcp: ['e2-standard-2', 'e2-standard-4', 'e2-standard-8', 'n2-standard-4'],
  azure: [
    ...['B2s', 'B8ms'].map((size) => [`Standard_${size}`, 'standardBSFamily']),
    ...[2, 4, 8].flatMap((vcpus) => [
      [`Standard_D${vcpus}s_v4`, 'standardDSv4Family'],
      [`Standard_D${vcpus}s_v5`, 'standardDSv5Family'],
      [`Standard_D${vcpus}s_v6`, 'StandardDsv6Family'],
    ]),
  ],
}

/** What the commands print when they are asked for machine types. */
function answerOffer(words: readonly string[], { withheld = [], isOnFreePlan }: Accounts): unknown {
  const inZones = (types: readonly string[]) =>
    ['z-a', 'z-b', 'z-c'].flatMap((zone) =>
      types
        .filter((name) => zone !== 'z-b' || !withheld.includes(name))
        .map((name) => ({ name, zone })),
    )
  const answers: Record<string, () => unknown> = {
    'describe-availability-zones': () => ['a', 'b', 'c'].map((end) => [`z-${end}`, `id-${end}`]),
    'describe-instance-type-offerings': () =>
      inZones(OFFERED.aws).map((each) => Object.values(each)),
    'get-account-plan-state': () => (isOnFreePlan === true ? 'FREE' : 'PAID'),
    'describe-instance-types': () => ['t3.micro', 't3.small'],
    'machine-types': () => inZones(OFFERED.gcp),
    'list-skus': () =>
      OFFERED.azure.map(([name = '', family]) => {
        const type = withheld.includes(name) ? 'Location' : 'Zone'
        return { name, family, restrictions: [{ type, reasonCode: 'NotAvailableForSubscription' }] }
      }),
  }
  return answers[words[1] ?? '']?.()
}
