import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { test } from 'node:test'

const MAIN = join(import.meta.dirname, '..', 'setup', 'main.ts')
const AS_NOBODY = '--import=data:text/javascript,process.getuid = () => 65534'
const PODS = { files: [], needs: ['kubernetes', 'real-nodes'], install: true }

/** What the setup says as it refuses a request, on a machine without any program. */
function refusal(request: object, variables: NodeJS.ProcessEnv = {}): string {
  const { status, stderr } = spawnSync(
    process.execPath,
    [AS_NOBODY, MAIN, JSON.stringify(request)],
    { env: { PATH: '/nowhere', ...variables }, encoding: 'utf8' },
  )
  assert.equal(status, 1)
  return stderr
}

test('the setup names everything that the machine lacks at once, and installs nothing', () => {
  const packaged = refusal(PODS)
  assert.match(packaged, /- root, .*\n {2}- micromamba .*\n {2}- Debian's packages .*containerd/)
  assert.doesNotMatch(packaged, /\bGo\b/)
  const newest = refusal(PODS, { SHARDNET_KUBERNETES: 'newest' })
  assert.match(newest, /- Go 1\.27/)
  assert.doesNotMatch(newest, /micromamba/)
})

test('the setup refuses tests that would harm the cluster of KUBECONFIG', () => {
  const own = { KUBECONFIG: '/nowhere' }
  assert.match(refusal(PODS, own), /^KUBECONFIG names a cluster, and this step makes nodes/)
  const request = { needs: ['kubernetes', 'fake-nodes'], shared: 'fake-nodes' }
  assert.match(refusal({ ...request, files: ['a/lease.test.ts'] }, own), /only lifecycle/)
  assert.match(
    refusal({ ...request, files: ['a/lifecycle.test.ts'] }, own),
    /^This step needs\n {2}- micromamba .*\n$/,
  )
})

test('the setup refuses a version of Kubernetes that cannot exist', () => {
  const said = refusal(PODS, { SHARDNET_KUBERNETES: '' })
  assert.match(said, /^SHARDNET_KUBERNETES: expected a version/)
})
