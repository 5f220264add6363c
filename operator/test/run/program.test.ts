import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { text } from 'node:stream/consumers'
import { FakeApiServer } from '../client/fake-api-server.ts'

const PROGRAM = join(import.meta.dirname, '../../src/main.ts')
const VERSION = { major: '1', minor: '33', gitVersion: 'v1.33.1' }

describe('the program of an operator that cannot begin says why in one sentence and ends with 2', () => {
  let folder: string
  let server: FakeApiServer

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'shardnet-program-'))
    server = await FakeApiServer.start()
  })
  after(async () => {
    await server?.stop()
    await rm(folder, { recursive: true, force: true })
  })

  /** What it answers to `/version`; it knows no other path unless `knows` says so. */
  function answers(
    version: { readonly status: number; readonly body: object },
    knows = false,
  ): void {
    server.interfere = (_method, path) => {
      if (path === '/version') return version
      return knows ? null : { status: 404, body: { reason: 'NotFound', message: 'no such path' } }
    }
  }

  async function kubeconfig(current = 'here'): Promise<string> {
    const file = join(folder, `${current}.kubeconfig`)
    await writeFile(file, server.kubeconfig(undefined, current))
    return file
  }

  async function refusal(file: string, ...flags: readonly string[]): Promise<string> {
    const env = { ...process.env, KUBECONFIG: file, SHARDNET_HTTP_PORT: '0' }
    const words = [PROGRAM, '--namespaces', 'default', ...flags]
    const child = spawn(process.execPath, words, { env, stdio: ['ignore', 'pipe', 'pipe'] })
    const exit = once(child, 'exit')
    const [output, complaints] = await Promise.all([text(child.stdout), text(child.stderr)])
    const [code]: readonly unknown[] = await exit
    assert.equal(code, 2, complaints)
    assert.equal(output, '')
    assert.match(complaints, /^\S.*\n$/, 'one line, and so no stack')
    return complaints
  }

  test('a kubeconfig that is not there', async () => {
    assert.match(await refusal(join(folder, 'none')), /^No kubeconfig can be read: .*none/)
  })

  test('a context that the kubeconfig does not have', async () => {
    const words = /no usable context "elsewhere": set current-context/
    assert.match(await refusal(await kubeconfig('elsewhere')), words)
  })

  test('an API server that is too old', async () => {
    answers({ status: 200, body: { ...VERSION, minor: '30+', gitVersion: 'v1.30.2' } }, true)
    const words = /runs Kubernetes 1\.30: 1\.31 or newer is needed\.$/m
    assert.match(await refusal(await kubeconfig()), words)
  })

  test('what is no API server', async () => {
    answers({ status: 404, body: {} })
    const words = /^The server at .* is not a Kubernetes API server/
    assert.match(await refusal(await kubeconfig()), words)
  })

  test('a cluster without the kinds', async () => {
    answers({ status: 200, body: VERSION })
    const words = /lacks the CRDs of .*: install the chart shardnet-crds first\.$/m
    assert.match(await refusal(await kubeconfig()), words)
  })

  test('a cluster without the kinds that tells its version to nobody', async () => {
    answers({ status: 403, body: { reason: 'Forbidden', message: 'not you' } })
    assert.match(await refusal(await kubeconfig()), /lacks the CRDs/)
  })

  test('an unknown flag', async () => {
    assert.match(await refusal(await kubeconfig(), '--rolle', 'hub'), /--rolle/)
  })
})
