import assert from 'node:assert/strict'
import { cp, mkdir, mkdtemp, readFile, realpath, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { mustCapture } from '../../cluster/process/capture.ts'
import { assertImageRuns } from '../../image/image-checks.ts'
import { ARCHITECTURE } from '../../release/release-files.ts'

const ROOT = join(import.meta.dirname, '../../../..')
const IMAGE = 'localhost/shardnet:dockerfile'
const CERTIFICATES = '/etc/ssl/certs/ca-certificates.crt'

/** Node's image cannot be pulled without a registry, so one of its name is made of our files. */
describe("the Dockerfile, on a stand-in for Node's image", () => {
  let folder: string
  let container: string

  const buildah = (...words: readonly string[]): Promise<string> => {
    const store = ['--root', join(folder, 'store'), '--runroot', join(folder, 'run')]
    const env = { ...process.env, BUILDAH_ISOLATION: 'chroot' }
    // Any file system will do for vfs, also that of a container.
    return mustCapture('buildah', [...store, '--storage-driver=vfs', ...words], { env })
  }

  async function standIn(name: string, fill: (root: string) => Promise<void>): Promise<void> {
    const base = (await buildah('from', 'scratch')).trim()
    const root = (await buildah('mount', base)).trim()
    await mkdir(join(root, 'tmp'))
    await fill(root)
    await buildah('config', '--env=PATH=/usr/local/bin:/usr/bin', base)
    await buildah('commit', '--quiet', '--rm', base, name)
  }

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'shardnet-dockerfile-'))
    const text = await readFile(join(ROOT, 'Dockerfile'), 'utf8')
    const [builder = '', ...others] = text.match(/(?<=^FROM (?:--\S+ )?)\w\S+/gm) ?? []
    assert.deepEqual(others, ['scratch'])
    await standIn(builder, addNodeAndNpm)
    const cache = (await mustCapture('npm', ['config', 'get', 'cache'])).trim()
    await mkdir(cache, { recursive: true })
    const flags = ['--pull-never', `--platform=linux/${ARCHITECTURE}`, `--volume=${cache}:/npm`]
    await buildah('bud', ...flags, `--tag=${IMAGE}`, ROOT)
    container = (await buildah('from', '--pull-never', IMAGE)).trim()
  })
  after(() => rm(folder, { recursive: true, force: true }))

  test('makes an image that starts Node as the user of the charts', async () => {
    const { OCIv1 } = JSON.parse(await buildah('inspect', '--type=image', IMAGE)) as {
      readonly OCIv1: { readonly config: object }
    }
    assert.partialDeepStrictEqual(OCIv1.config, {
      Entrypoint: ['/usr/local/bin/node'],
      Cmd: ['node/src/host/main.js'],
    })
    assert.equal(await node('-p', '[process.getuid(), process.cwd()].join()'), '65532,/app\n')
  })

  test('makes an image whose programs run', async () => {
    await assertImageRuns(node, ARCHITECTURE)
    await assert.rejects(node('operator/src/main.js'), /kubeconfig|API server/i)
  })

  function node(...words: readonly string[]): Promise<string> {
    return buildah('run', container, '--', '/usr/local/bin/node', ...words)
  }
})

/** As much of Node's image as a build uses, with this machine's way to npm's registry. */
async function addNodeAndNpm(root: string): Promise<void> {
  const tools = ['/bin/sh', '/usr/bin/env', '/usr/bin/tar', '/usr/bin/gzip']
  for (const tool of tools) await copy(tool, join(root, tool))
  await copy(process.execPath, join(root, 'usr/local/bin/node'))
  await copy(process.env['NODE_EXTRA_CA_CERTS'] ?? CERTIFICATES, join(root, CERTIFICATES))
  await addLibraries(root, [process.execPath, ...tools])
  const npm = await realpath((await mustCapture('which', ['npm'])).trim())
  await copy(dirname(dirname(npm)), join(root, 'usr/local/lib/node_modules/npm'))
  await symlink('../lib/node_modules/npm/bin/npm-cli.js', join(root, 'usr/local/bin/npm'))
  const registry = (await mustCapture('npm', ['config', 'get', 'registry'])).trim()
  await mkdir(join(root, 'usr/local/etc'))
  const settings = `registry=${registry}\ncafile=${CERTIFICATES}\ncache=/npm\nprefer-offline=true\n`
  await writeFile(join(root, 'usr/local/etc/npmrc'), settings)
}

/** What the loader takes for these programs, and librt, which an add-on asks for. */
async function addLibraries(root: string, programs: readonly string[]): Promise<void> {
  const paths = new Set((await mustCapture('ldd', programs)).match(/\/\S+(?= \(0x)/g))
  const folder = dirname([...paths].find((path) => basename(path) === 'libc.so.6') ?? assert.fail())
  for (const path of [...paths, join(folder, 'librt.so.1')]) {
    const isLoader = basename(path).startsWith('ld-linux')
    await copy(path, join(root, isLoader ? path : join(folder, basename(path))))
  }
}

function copy(source: string, place: string): Promise<void> {
  return cp(source, place, { recursive: true, dereference: true })
}
