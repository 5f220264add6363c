import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { appendFile, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { after, before, describe, test } from 'node:test'
import { until } from '@shardnet/node/until'
import { ensureTools } from '../../cluster/build/build-tools.ts'
import { kubernetesTools } from '../../cluster/build/tool-set.ts'
import { mustCapture } from '../../cluster/process/capture.ts'
import { Processes } from '../../cluster/process/processes.ts'
import { type Release, releaseIn, workflowStep } from '../../release/release-files.ts'

const USER = 'publisher'
const PASSWORD = 'of a test'
/** bcrypt of the password, which is all that the registry reads. */
const HASH = '$2b$04$9MOr012zomhiJVT3QVNPfufwZaDj.jz7.kfRHvkYgyLKFb9rG8Z0W'

describe('the steps of the release workflow', () => {
  let scratch: string
  let release: Release

  before(async () => {
    scratch = await mkdtemp(join(tmpdir(), 'shardnet-release-'))
    const folder = join(scratch, 'release')
    release = await releaseIn(folder, () => workflowStep('build', folder))
  })
  after(() => rm(scratch, { recursive: true }))

  test('push the image with both platforms and the charts, byte for byte', async (context) => {
    const processes = new Processes(scratch)
    context.after(() => processes.stopAll())
    const { host, certificate } = await startRegistry(processes)
    const trust = { SSL_CERT_FILE: certificate }
    const settings = { ...trust, REGISTRY: host, REGISTRY_USER: USER }
    const push = (REGISTRY_PASSWORD: string) =>
      workflowStep('registry', release.folder, { ...settings, REGISTRY_PASSWORD })
    await assert.rejects(push(''), /exit code 2.*expected the credentials/s)
    await assert.rejects(push('wrong'), /invalid username\/password/)
    await push(PASSWORD)
    await push(PASSWORD)
    const run = (program: string, ...words: readonly string[]) =>
      mustCapture(program, words, { cwd: scratch, env: { ...process.env, ...trust } })
    const { version, archive, folder } = release
    const pushed = `docker://${host}/some-team/shardnet:${version}`
    const index = await run('skopeo', 'inspect', '--raw', `--creds=${USER}:${PASSWORD}`, pushed)
    assert.equal(index, await run('skopeo', 'inspect', '--raw', `oci-archive:${archive}`))
    assert.deepEqual(index.match(/(?<="architecture":")\w+/g), ['amd64', 'arm64'])
    const helm = join(await ensureTools(kubernetesTools()), 'helm')
    for (const chart of ['shardnet-crds', 'shardnet-monitoring', 'shardnet-operator']) {
      const place = [`oci://${host}/some-team/charts/${chart}`, `--version=${version}`]
      await run(helm, 'pull', ...place, `--username=${USER}`, `--password=${PASSWORD}`)
      await run('cmp', `${chart}-${version}.tgz`, join(folder, `${chart}-${version}.tgz`))
    }
  })

  test('publish each npm package once, and none without a token', async () => {
    const published = new Map<string, Publication>()
    const uploads: string[] = []
    await using server = createServer((request, response) => {
      const answer = async (): Promise<void> => {
        const { url = '', method, headers } = request
        if (method === 'PUT' && headers.authorization === 'Bearer token') {
          const publication = (await json(request)) as Publication
          published.set(url, publication)
          for (const { data } of Object.values(publication['_attachments']))
            uploads.push(sha256(Buffer.from(data, 'base64')))
        }
        response.writeHead(published.has(url) ? 200 : 404, { 'content-type': 'application/json' })
        response.end(JSON.stringify(published.get(url) ?? {}))
      }
      void answer()
    }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const NPM_REGISTRY = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    const settings = { NPM_REGISTRY, npm_config_cache: join(scratch, 'npm') }
    const publish = (NPM_TOKEN: string) =>
      workflowStep('npm', release.folder, { ...settings, NPM_TOKEN })
    assert.match(await publish(''), /no NPM_TOKEN/)
    assert.equal(uploads.length, 0)
    await publish('token')
    assert.equal((await publish('token')).match(/is published already/g)?.length, 3)
    const files = ['shardnet-client', 'shardnet', 'shardnet-pulumi'].map(
      (name) => `${name}-${release.version}.tgz`,
    )
    const contents = await Promise.all(files.map((file) => readFile(join(release.folder, file))))
    assert.deepEqual(uploads, contents.map(sha256))
  })

  test('give gh every file before the release is public', async () => {
    const calls = join(scratch, 'calls')
    const script = `#!/bin/sh\n[ "$2" = view ] && exit 1\necho "$@" >>${calls}\n`
    await writeFile(join(scratch, 'gh'), script, { mode: 0o755 })
    await workflowStep('github', release.folder, { PATH: `${scratch}:${process.env['PATH']}` })
    const [create = '', upload = '', edit] = (await readFile(calls, 'utf8')).split('\n')
    assert.match(create, /^release create v\S+ --draft /)
    assert.deepEqual(upload.split(' ').slice(4).sort(), (await readdir(release.folder)).sort())
    assert.equal(edit, `release edit v${release.version} --draft=false`)
  })

  test('refuse another tag than the version, and a file that was changed', async () => {
    for (const step of ['build', 'registry', 'npm', 'github'])
      await assert.rejects(
        workflowStep(step, release.folder, { TAG: 'v99.0.0' }),
        /exit code 2.*TAG: expected v/s,
      )
    await appendFile(join(release.folder, 'install.yaml'), '\n')
    for (const step of ['registry', 'npm', 'github'])
      await assert.rejects(workflowStep(step, release.folder), /install\.yaml: FAILED/)
  })
})

/** What npm sends to publish a version, which also serves as the registry's answer. */
interface Publication {
  readonly _attachments: Readonly<Record<string, { readonly data: string }>>
}

function sha256(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex')
}

/** A real registry with TLS and a password. */
async function startRegistry(processes: Processes) {
  const file = (name: string): string => join(processes.folder, name)
  const certificate = file('registry.crt')
  const key = file('registry.key')
  await mustCapture('openssl', [
    'req',
    '-x509',
    '-newkey',
    'ec',
    '-pkeyopt',
    'ec_paramgen_curve:P-256',
    '-nodes',
    '-subj',
    '/CN=registry',
    '-addext',
    'subjectAltName=IP:127.0.0.1',
    '-out',
    certificate,
    '-keyout',
    key,
  ])
  await writeFile(file('users'), `${USER}:${HASH}\n`)
  const configuration = {
    version: '0.1',
    storage: { filesystem: { rootdirectory: file('storage') } },
    http: { addr: '127.0.0.1:0', tls: { certificate, key } },
    auth: { htpasswd: { realm: 'test', path: file('users') } },
  }
  await writeFile(file('registry.yaml'), JSON.stringify(configuration))
  processes.start('registry', ['docker-registry', 'serve', file('registry.yaml')])
  let host = ''
  await until(
    'the registry',
    async () => {
      await processes.mustRun('registry')
      const log = await readFile(processes.logOf('registry'), 'utf8')
      host = /(?<=listening on )[\d.:]+/.exec(log)?.[0] ?? ''
      return host !== ''
    },
    { withinMs: 120_000 },
  )
  return { host, certificate }
}
