import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { refusalOf } from './asked.ts'
import { threeClouds } from './example-config.ts'
import { MockRunner } from './mock-runner.ts'
import { stackOf } from './stack-file.ts'

const runner = new MockRunner()
after(() => runner.close())

describe('an existing cluster', () => {
  const server = createServer((request, response) => {
    const minor = { 'Bearer right': '36', 'Bearer old': '28+' }[request.headers.authorization ?? '']
    response.writeHead(minor === undefined ? 401 : 200).end(JSON.stringify({ major: '1', minor }))
  })
  let folder = ''
  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'shardnet-infra-'))
    await new Promise<void>((resolve) => server.listen({ port: 0, host: '127.0.0.1' }, resolve))
  })
  after(async () => {
    server.close()
    await rm(folder, { recursive: true })
  })
  const kubeconfig = (name: string, address: string, token: string | object, more = {}): string => {
    const path = join(folder, name)
    writeFileSync(
      path,
      JSON.stringify({
        'current-context': 'c',
        contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
        clusters: [
          { name: 'another', cluster: { server: 'https://another.test' } },
          { name: 'c', cluster: { server: address, ...more } },
        ],
        users: [{ name: 'u', user: typeof token === 'string' ? { token } : token }],
      }),
    )
    return path
  }
  const configOf = (...files: readonly string[]) => ({
    ...threeClouds,
    clouds: files.map((kubeconfigFile, index) => ({
      cloud: 'existing',
      name: `k${index}`,
      kubeconfigFile,
    })),
  })
  // A server that listens on TCP has an address of this kind.
  const address = (): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}`

  test('is used as it is: only the platform and the testnet are made', async () => {
    const file = kubeconfig('right', address(), 'right')
    const { asked, error } = await runner.run(configOf(file))
    assert.equal(error, null)
    assert.ok(
      asked.every(({ type }) =>
        /^(?:kubernetes:|pulumi:providers:kubernetes|shardnet:|command:)/.test(type),
      ),
    )
    assert.ok(asked.some(({ type }) => type.endsWith(':Testnet')))
    // The kinds may be there from a release that is gone, or of another namespace.
    const takers = asked.filter(({ inputs }) => inputs['takeOwnership'] === true)
    assert.deepEqual(
      takers.map(({ name }) => name),
      ['k0-platform-crds'],
    )
  })

  test('needs no owner, addresses or registry, and is warned of an image that it may lack', async () => {
    const { clouds } = configOf(kubeconfig('right', address(), 'right'))
    const { asked, said } = await runner.launch({ ...stackOf('local'), clouds })
    const testnet = asked.find(({ type }) => type.endsWith('v1alpha1:Testnet'))
    assert.match(JSON.stringify(testnet?.inputs), /"image":"localhost\/shardnet:\d/)
    assert.match(said, /No node of k0 reports the image localhost\/shardnet:/)
    const mixed = { ...stackOf('local'), clouds: [...clouds, ...threeClouds.clouds] }
    for (const key of ['owner', 'apiAllowedCidrs', 'image']) refusalOf(await runner.run(mixed), key)
  })

  test('is reached by the hub at the server of its current context', async () => {
    const member = kubeconfig('member', `${address()}/member`, 'right')
    const { asked } = await runner.launch(configOf(kubeconfig('hub', address(), 'right'), member))
    for (const name of ['k1-kubeconfig', 'k0-platform-monitoring']) {
      const text = JSON.stringify(asked.find((each) => each.name === name)?.inputs)
      assert.ok(text.includes(`${address()}/member`), text)
    }
  })

  test('may have its certificate authority in a file', async () => {
    const key = join(folder, 'ca.key')
    const cert = join(folder, 'ca.crt')
    const words =
      'req -x509 -nodes -newkey rsa:2048 -subj /CN=a -addext subjectAltName=IP:127.0.0.1'
    execFileSync('openssl', [...words.split(' '), '-keyout', key, '-out', cert], { stdio: 'pipe' })
    await using secure = createSecureServer(
      { key: readFileSync(key), cert: readFileSync(cert) },
      (request, response) => server.emit('request', request, response),
    )
    await once(secure.listen(0, '127.0.0.1'), 'listening')
    const url = `https://127.0.0.1:${(secure.address() as AddressInfo).port}`
    const trusting = (file?: string) =>
      runner.run(configOf(kubeconfig('secure', url, 'right', { 'certificate-authority': file })))
    assert.equal((await trusting(cert)).error, null)
    assert.match(refusalOf(await trusting(), 'clouds[0].kubeconfigFile'), /self-signed/)
    assert.match(refusalOf(await trusting('ca.crt'), 'clouds[0].kubeconfigFile'), /--flatten/)
  })

  test('that cannot be used is named by its key, all of them at once, and nothing is made', async () => {
    const broken = join(folder, 'broken')
    writeFileSync(broken, 'not: a kubeconfig')
    const { asked, error } = await runner.run(
      configOf(
        join(folder, 'missing'),
        broken,
        kubeconfig('closed', 'http://127.0.0.1:1', 'right'),
        kubeconfig('expired', address(), 'wrong'),
        kubeconfig('old', `${address()}/`, 'old'),
        kubeconfig('exec', address(), { exec: { command: 'kubelogin' } }),
      ),
    )
    assert.deepEqual(asked, [])
    const lines = (error ?? '').split('\n')
    for (const [index, text] of [
      'cannot read',
      'is not a kubeconfig',
      'ECONNREFUSED',
      'refuses these credentials',
      'runs Kubernetes 1\\.28: 1\\.31 or newer is needed',
      'runs kubelogin, which is not on the PATH',
    ].entries())
      assert.match(
        lines.find((line) => line.includes(`shardnet:clouds[${index}].kubeconfigFile`)) ?? '',
        new RegExp(text),
      )
  })
})
