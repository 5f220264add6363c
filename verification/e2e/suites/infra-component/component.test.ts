import assert from 'node:assert/strict'
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { packComponent } from '../../../../tools/release/pack-component.ts'
import { filesOf } from '../../../../tools/release/release-folder.ts'
import { type Cluster, startCluster } from '../../cluster/cluster.ts'
import { capture, mustCapture } from '../../cluster/process/capture.ts'
import { SHARDNET_IMAGE, shardnetImage } from '../../image/image-archive.ts'
import { packedFilesIn, packedFolder } from '../../packages/packed-files.ts'
import { makeProject } from '../../pulumi/pulumi-project.ts'
import { changes, PulumiStack, succeeded } from '../../pulumi/pulumi-stack.ts'
import { writeKubernetesFiles } from '../../release/kubernetes-files.ts'
import { ROOT } from '../../release/release-files.ts'

const PAGE = readFileSync(join(ROOT, 'infra/COMPONENT.md'), 'utf8')
const blockOf = (language: string): string =>
  new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\``, 'ms').exec(PAGE)?.[1] ?? assert.fail(language)

/** The page's project in an empty folder, with the real engine and real pods. */
describe('a Pulumi project with the packed component', () => {
  let folder: string
  let lab: string
  let cluster: Cluster
  let stack: PulumiStack
  const writeProgram = (text: string): void => writeFileSync(join(lab, 'index.mjs'), text)

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'shardnet-component-'))
    cluster = await startCluster({ name: 'lab', realNodes: { count: 1 } })
    const { version, command } = packedFilesIn(await packedFolder(join(folder, 'packed')))
    const aliases = { [`localhost/shardnet:${version}`]: SHARDNET_IMAGE }
    await cluster.nodes?.load(await shardnetImage(folder), aliases)
    const release = writeKubernetesFiles(cluster)
    const charts = filesOf(version).charts.map((name) => join(release, name))
    const packed = await packComponent(folder, { command, charts })
    lab = join(folder, 'empty', 'lab')
    mkdirSync(lab, { recursive: true })
    writeFileSync(join(lab, 'Pulumi.yaml'), blockOf('yaml'))
    const [install = ''] = blockOf('sh').split('\n')
    // The scripts of Pulumi's packages would download their plugins.
    const line = `${install.replace(/PATH\S+/, packed)} --ignore-scripts`
    await mustCapture('sh', ['-c', line], { cwd: lab })
    const machine = await makeProject(folder)
    const env = { ...machine.env, KUBECONFIG: cluster.kubeconfig }
    stack = await PulumiStack.init({ ...machine, folder: lab, env }, 'dev')
  })
  after(async () => {
    await cluster?.stop()
    await rm(folder, { recursive: true, force: true })
  })

  test('has types for every field of the spec', async () => {
    const check = (text: string) => {
      writeFileSync(join(lab, 'typed.mts'), text.replace('env.KUBECONFIG', 'env.KUBECONFIG!'))
      const flags = '--noEmit --strict --skipLibCheck --module nodenext --types node'.split(' ')
      return capture(join(ROOT, 'node_modules/.bin/tsc'), [...flags, 'typed.mts'], { cwd: lab })
    }
    assert.deepEqual(await check(blockOf('js')), { code: 0, text: '' })
    assert.match((await check(blockOf('js').replace('rate:', 'speed:'))).text, /'speed'/)
  })

  test('is told in the preview what the API server would refuse', async () => {
    writeProgram(blockOf('js').replace('shards: 1', 'shards: 0'))
    const run = await stack.preview()
    assert.match(run.said, /spec\.shards: /)
    assert.notEqual(run.code, 0)
    assert.deepEqual(await stack.resources(), [])
  })

  test('brings up a testnet with fewer than twenty lines, and its load passes', async () => {
    assert.ok((blockOf('yaml') + blockOf('js')).split('\n').length < 20)
    writeProgram(blockOf('js'))
    succeeded(await stack.preview())
    succeeded(await stack.up())
    const wait = /^kubectl (.*)/m.exec(blockOf('sh'))?.[1] ?? ''
    await cluster.mustRun('kubectl', wait.split(' '))
    succeeded(await stack.up('--expect-no-changes'))
  })

  test('has the load’s report on disk after `destroy`', async () => {
    const run = await stack.destroy()
    succeeded(run)
    assert.equal(changes(run)[0], 'delete command:local:Command::demo-reports')
    const [page = assert.fail(run.said)] = globSync(join(lab, 'reports/dev/*/report.html'))
    const result = JSON.parse(readFileSync(join(page, '../result.json'), 'utf8'))
    assert.equal(result.verdict.kind, 'passed')
    assert.ok(result.counts.committed > 100)
    assert.ok(!existsSync(join(lab, 'reports/dev/NOT-SAVED.txt')))
    assert.doesNotMatch(await cluster.mustRun('kubectl', ['get', 'namespaces']), /shardnet/)
  })
})
