import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { CLEANUP_SCRIPTS } from '../src/clusters/leftover-scripts.ts'

/**
 * Plays `aws` and `gcloud` over files `KIND.MARK.ID`. A list without a mark would show everybody's,
 * and what is named busy refuses its first deletion.
 */
const CLOUD = `#!/bin/sh
[ ! -e expired ] || exit 255
case "$*" in *ours*) mark=ours ;; *) mark='*' ;; esac
case "$*" in
  *' describe-'* | *' list '*)
    for file in "$1-\${2#describe-}".$mark.*; do [ ! -e "$file" ] || echo "$file"; done ;;
  *)
    [ "$3" != delete ] || [ "$7" = --quiet ] || exit 1
    case "$4" in *busy) mv "$4" "\${4%busy}free"; exit 254 ;; *) rm "$4" ;; esac ;;
esac`

const KINDS = {
  aws: [
    'ec2-volumes',
    'elb-load-balancers',
    'elbv2-load-balancers',
    'elbv2-target-groups',
    'ec2-network-interfaces',
    'ec2-security-groups',
  ],
  gcp: ['compute-disks', 'compute-firewall-rules'],
} as const

/**
 * Plays `gcloud` over files `KIND.NAME`, whose lines are `FIELD VALUE`, for filters with `~`. It
 * refuses to delete what another file refers to, and what is `busy`.
 */
const GCLOUD = `#!/bin/sh
if [ "$3" = delete ]; then
  file="$2.\${4##*/}"
  ! grep -qs -e "/$(echo "$file" | tr . /)$" ./*.* && ! grep -q busy "$file" && rm "$file"
  exit
fi
for file in "$2".*; do
  [ -e "$file" ] || continue
  found=$(echo "$5" | sed -E 's/ (AND|OR) /\\n/g' | while IFS='~' read -r field form; do
    { echo "name \${file#*.}"; cat "$file"; } | sed -n "s/^$field //p" | grep -qE "$form" && echo y || echo n
  done)
  case "$5/$found" in *' AND '*/*n) ;; *' AND '*/n*) ;; *y | *y?n) echo "\${file#*.}" ;; esac
done`

function sweep(cloud: keyof typeof KINDS, names: readonly string[]) {
  return sweepWith(cloud, CLOUD, Object.fromEntries(names.map((name) => [name, ''])))
}

function sweepWith(cloud: keyof typeof KINDS, program: string, files: Record<string, string>) {
  const cwd = mkdtempSync(join(tmpdir(), 'shardnet-leftovers-'))
  try {
    const programs = { aws: program, gcloud: program, sleep: '#!/bin/sh' }
    for (const [name, text] of Object.entries(programs))
      writeFileSync(join(cwd, name), text, { mode: 0o755 })
    for (const [file, text] of Object.entries(files)) writeFileSync(join(cwd, file), text)
    const marks = { REGION: 'r', PROJECT: 'p', VPC: 'ours', NETWORK: 'ours' }
    const env = { ...marks, PATH: `${cwd}:${process.env['PATH'] ?? ''}` }
    const { status } = spawnSync('/bin/sh', ['-c', CLEANUP_SCRIPTS[cloud]], { cwd, env })
    return {
      status,
      left: readdirSync(cwd)
        .filter((name) => !(name in programs))
        .toSorted(),
    }
  } finally {
    rmSync(cwd, { recursive: true })
  }
}

for (const cloud of ['aws', 'gcp'] as const) {
  const filesOf = (end: string) => KINDS[cloud].map((kind) => `${kind}.${end}`).toSorted()

  test(`on ${cloud}, what Kubernetes left of a cluster is deleted, and nothing of another`, () => {
    const busy = cloud === 'aws' ? filesOf('ours.busy') : []
    const files = [...filesOf('ours.1'), ...filesOf('ours.2'), ...busy, ...filesOf('theirs.1')]
    assert.deepEqual(sweep(cloud, files), { status: 0, left: filesOf('theirs.1') })
    assert.deepEqual(sweep(cloud, []), { status: 0, left: [] })
  })

  test(`on ${cloud}, \`destroy\` fails if what is left cannot be listed`, () => {
    assert.notEqual(sweep(cloud, ['expired']).status, 0)
  })
}

/** Both kinds of load balancer in a network, named as cloud-provider-gcp and ingress-gce do. */
function createLoadBalancers(network: string): Record<string, string> {
  const pool = `a1${network}`
  const backend = `k8s2-${network}-shardnet-demo`
  return {
    [`firewall-rules.k8s-fw-${pool}`]: `network /networks/${network}`,
    [`forwarding-rules.${pool}`]: `target /target-pools/${pool}`,
    [`target-pools.${pool}`]: `healthChecks /http-health-checks/${pool}`,
    [`http-health-checks.${pool}`]: '',
    [`firewall-rules.${backend}`]: `network /networks/${network}`,
    [`forwarding-rules.a2${network}`]: `backendService /backend-services/${backend}`,
    [`backend-services.${backend}`]: `healthChecks /health-checks/${backend}\ngroup /network-endpoint-groups/${backend}`,
    [`health-checks.${backend}`]: '',
    [`network-endpoint-groups.${backend}`]: '',
  }
}

test('on gcp, the load balancers of a cluster are deleted, and those of another stay', () => {
  const theirs = createLoadBalancers('theirs')
  const files = { ...createLoadBalancers('ours'), ...theirs }
  const left = Object.keys(theirs).toSorted()
  assert.deepEqual(sweepWith('gcp', GCLOUD, files), { status: 0, left })
})

test('on gcp, a load balancer that cannot be deleted keeps the rule by which it is found', () => {
  const files = { ...createLoadBalancers('ours'), 'target-pools.a1ours': 'state busy' }
  const { status, left } = sweepWith('gcp', GCLOUD, files)
  assert.notEqual(status, 0)
  assert.ok(left.includes('firewall-rules.k8s-fw-a1ours'))
})
