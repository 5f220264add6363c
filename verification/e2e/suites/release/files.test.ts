import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { ensureTools } from '../../cluster/build/build-tools.ts'
import { kubernetesTools, oldestHelmTools } from '../../cluster/build/tool-set.ts'
import { capture, mustCapture } from '../../cluster/process/capture.ts'
import { assertImageRuns } from '../../image/image-checks.ts'
import { type Release, releaseIn, workflowStep } from '../../release/release-files.ts'

const CHARTS = ['shardnet-crds', 'shardnet-monitoring', 'shardnet-operator']
const EXAMPLES = [
  'testnet.yaml',
  'loadtest.yaml',
  'long-load.yaml',
  'fault.yaml',
  'erc20.yaml',
  'nightly.yaml',
]
const EMULATORS = { amd64: 'qemu-x86_64', arm64: 'qemu-aarch64' }

interface Sbom {
  readonly components: readonly Record<'name' | 'purl' | 'bom-ref', string>[]
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn: readonly string[] }[]
}

describe('the files of a release', () => {
  let scratch: string
  let release: Release

  before(async () => {
    scratch = await mkdtemp(join(tmpdir(), 'shardnet-release-'))
    const folder = join(scratch, 'release')
    release = await releaseIn(folder, () => workflowStep('build', folder))
  })
  after(() => rm(scratch, { recursive: true }))

  const run = (program: string, ...words: readonly string[]) =>
    mustCapture(program, words, { cwd: release.folder })

  test('are all in SHA256SUMS', async () => {
    const { version, folder } = release
    const packages = ['shardnet', 'shardnet-client', 'shardnet-pulumi', ...CHARTS]
    const names = [
      ...packages.map((name) => `${name}-${version}.tgz`),
      `shardnet-image-${version}.tar`,
      `shardnet-${version}.cdx.json`,
      'install.yaml',
      ...EXAMPLES,
    ].sort()
    const checked = await run('sha256sum', '--check', '--strict', 'SHA256SUMS')
    assert.equal(checked, `${names.join(': OK\n')}: OK\n`)
    assert.deepEqual((await readdir(folder)).sort(), ['SHA256SUMS', ...names])
  })

  test('name one image, and no path of a clone', async () => {
    const { version, image } = release
    assert.ok(image.endsWith(`/shardnet:${version}`), image)
    const manifest = await run('cat', 'install.yaml')
    assert.deepEqual(manifest.match(/[^"\s]+\/shardnet:[^"\s]+/g), [image])
    const command = await run('tar', '-xzOf', `shardnet-${version}.tgz`, 'package/package.json')
    assert.partialDeepStrictEqual(JSON.parse(command), { version, shardnet: { image } })
    const notes = CHARTS.map((chart) =>
      run('tar', '-xzOf', `${chart}-${version}.tgz`, `${chart}/templates/NOTES.txt`),
    )
    for (const text of await Promise.all([...notes, run('cat', ...EXAMPLES)])) {
      assert.doesNotMatch(text, /\bnpx |\bcharts\//)
      // The nightly example has this file in its ConfigMap.
      const outside = text.replaceAll(/^ {2}load\.yaml: \||\/nightly\/load\.yaml/gm, '')
      for (const [file] of outside.matchAll(/\S+\.(?:yaml|tgz)\b/g)) await run('ls', file)
    }
  })

  for (const [major, set] of Object.entries({ 3: oldestHelmTools, 4: kubernetesTools() }))
    test(`have charts that Helm ${major} reads`, async () => {
      const helm = join(await ensureTools(set), 'helm')
      assert.match(await run(helm, 'version', '--short'), new RegExp(`^v${major}\\.`))
      for (const chart of CHARTS) {
        const file = `${chart}-${release.version}.tgz`
        await run(helm, 'lint', '--strict', '--kube-version=1.31.0', file)
        const described = (await run(helm, 'show', 'chart', file)).split('\n')
        for (const field of ['version', 'appVersion'])
          assert.ok(described.includes(`${field}: ${release.version}`), `${field} of ${chart}`)
      }
      const operator = `shardnet-operator-${release.version}.tgz`
      const rendered = await run(helm, 'template', '--kube-version=1.31.0', operator)
      assert.ok(rendered.includes(`image: "${release.image}"`))
    })

  for (const [architecture, emulator] of Object.entries(EMULATORS))
    test(`have an image that runs on ${architecture}, with all its parts in the SBOM`, async () => {
      const blobs = join(scratch, `${architecture}-blobs`)
      const root = join(scratch, architecture)
      const source = `oci-archive:${release.archive}`
      await run('skopeo', '--override-arch', architecture, 'copy', source, `dir:${blobs}`)
      const { layers } = JSON.parse(await readFile(join(blobs, 'manifest.json'), 'utf8')) as {
        readonly layers: readonly { readonly digest: string }[]
      }
      await mkdir(root)
      for (const { digest } of layers)
        await run('tar', '-xzf', join(blobs, digest.replace('sha256:', '')), '-C', root)
      // The machine has no libraries of the other architecture to fall back on.
      const node = join(root, 'usr/local/bin/node')
      const [program = '', ...first] = (await isNative(node))
        ? [node]
        : [emulator, '-L', root, node]
      const cwd = join(root, 'app')
      await assertImageRuns(
        (...words) => mustCapture(program, [...first, ...words], { cwd }),
        architecture,
      )
      const inside = JSON.parse(await readFile(join(cwd, 'bom.cdx.json'), 'utf8')) as Sbom
      const listed = await partsOf(`image linux/${architecture}`)
      assert.ok(listed.some((part) => part.startsWith('pkg:deb/debian/glibc@')))
      for (const component of inside.components)
        assert.ok(listed.includes(component['bom-ref']), component.name)
    })

  test('have an SBOM with what the npm packages contain', async () => {
    const command = (await partsOf(`shardnet-${release.version}.tgz`)).join(' ')
    for (const part of ['npm/commander', 'npm/classic-level', 'cargo/curve25519-dalek'])
      assert.ok(command.includes(`pkg:${part}@`), part)
    const client = (await partsOf(`shardnet-client-${release.version}.tgz`)).join(' ')
    assert.match(client, /pkg:npm\/%40noble\//)
    assert.doesNotMatch(client, /classic-level/)
  })

  /** The references that the SBOM has below one of ours; each leads to exactly one component. */
  async function partsOf(reference: string): Promise<readonly string[]> {
    const sbom = JSON.parse(await run('cat', `shardnet-${release.version}.cdx.json`)) as Sbom
    const parts = sbom.dependencies.find(({ ref }) => ref === reference)?.dependsOn ?? []
    for (const part of [reference, ...parts])
      assert.equal(sbom.components.filter((each) => each['bom-ref'] === part).length, 1, part)
    return parts
  }
})

async function isNative(program: string): Promise<boolean> {
  return (await capture('ldd', [program])).code === 0
}
