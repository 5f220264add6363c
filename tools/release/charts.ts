import { cpSync, existsSync, globSync, mkdtempSync, readFileSync } from 'node:fs'
import { rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { projectRoot } from '../run.ts'
import type { Helm } from './helm.ts'
import type { Settings } from './settings.ts'

/** The names of all charts. */
export const CHARTS = globSync('*/Chart.yaml', { cwd: join(projectRoot, 'charts') })
  .map(dirname)
  .sort()

/** The files of `examples/` that a release has, for the charts' notes and the Kubernetes how-to. */
export const EXAMPLES = [
  'testnet.yaml',
  'loadtest.yaml',
  'long-load.yaml',
  'fault.yaml',
  'erc20.yaml',
  'nightly.yaml',
]

const NAMESPACE = 'shardnet'

/** Writes `CHART-VERSION.tgz` for each chart, with the release's image as the default. */
export function packCharts(folder: string, settings: Settings, helm: Helm): void {
  const { version, imageRepository } = settings
  const copies = mkdtempSync(join(tmpdir(), 'shardnet-charts-'))
  try {
    cpSync(join(projectRoot, 'charts'), copies, { recursive: true })
    edit(join(copies, 'shardnet-operator', 'values.yaml'), (text) =>
      text.replace(/(?<=^ {2}repository: ).*/m, imageRepository),
    )
    for (const chart of CHARTS.map((name) => join(copies, name))) {
      const notes = join(chart, 'templates', 'NOTES.txt')
      if (existsSync(notes)) edit(notes, (text) => withoutClone(text, version))
      helm('package', chart, `--version=${version}`, `--app-version=${version}`, '-d', folder)
    }
  } finally {
    rmSync(copies, { recursive: true })
  }
}

/** Writes the examples, and `install.yaml` from the charts that are in the folder. */
export function writeManifests(
  folder: string,
  { version, imageRepository }: Settings,
  helm: Helm,
): void {
  for (const name of EXAMPLES) {
    const text = readFileSync(join(projectRoot, 'examples', name), 'utf8')
    const withImage = text.replace('localhost/shardnet:VERSION', `${imageRepository}:${version}`)
    writeFileSync(join(folder, name), withoutClone(withImage, version))
  }
  // Under the names that the documents give the releases, so that Helm can adopt the objects.
  const rendered = ['shardnet-crds', 'shardnet-operator'].map((name) => {
    const chart = join(folder, `${name}-${version}.tgz`)
    // Without a cluster, Helm assumes the Kubernetes that it was built with.
    const [oldest = ''] = /(?<=^kubeVersion: '>=)[\d.]+/m.exec(helm('show', 'chart', chart)) ?? []
    return helm('template', name, chart, `--namespace=${NAMESPACE}`, `--kube-version=${oldest}`)
  })
  const head = [
    `# shardnet ${version}: namespace, CRDs and operator. Install or upgrade: kubectl apply -f install.yaml`,
    '# kubectl delete -f install.yaml deletes every testnet and result with them.',
    'apiVersion: v1',
    'kind: Namespace',
    'metadata:',
    `  name: ${NAMESPACE}`,
    '',
  ]
  writeFileSync(join(folder, 'install.yaml'), head.join('\n') + rendered.join(''))
}

/** Commands for a clone, as they are typed beside the files of a release. */
function withoutClone(text: string, version: string): string {
  return text
    .replaceAll('examples/', '')
    .replaceAll(/\bcharts\/([a-z-]+)/g, `$1-${version}.tgz`)
    .replaceAll('npx shardnet', 'shardnet')
}

function edit(file: string, change: (text: string) => string): void {
  writeFileSync(file, change(readFileSync(file, 'utf8')))
}
