import { parseArgs } from 'node:util'
import { StuckError } from '@shardnet/node/until'
import { KUBERNETES_DEFAULT, kubernetesProblem } from './cluster/build/tool-set.ts'
import { E2eError } from './cluster/e2e-error.ts'
import { runSuites } from './runner/run-suites.ts'
import { isSuiteName, suiteNames } from './runner/suite.ts'

const USAGE = `usage: npm run e2e [-- SUITE] [OPTIONS]

  live-page       a validator's page in a headless Chromium, under load and faults; needs Chromium
  api-server      CRDs, stored values and the charts' commands on a control plane without nodes; needs micromamba
  release         the files of a release, its installation, and the steps that publish it; needs Debian and micromamba
  dockerfile      buildah builds the Dockerfile on stand-ins for its base images; needs Linux and root
  monitoring      rules and alerts under promtool, boards and alerts on a real testnet, the chart; needs micromamba and Go
  packages        the two npm packages outside of the clone, on Node 20 and 24 and in Chromium; needs micromamba, Go and Chromium
  infra-engine    the Pulumi program under the real engine against real API servers and registries; needs micromamba, Go and system packages
  control-plane   the operator against a real API server and fake nodes; needs micromamba and Go
  pods            the image on real nodes in network namespaces; needs Linux, root, micromamba and system packages
  pods-reshard    a testnet of real pods is scaled under load, and keeps its ledger; needs what pods needs
  pods-membership real pods move, start without a dealer and replace a key; needs what pods needs
  pods-release    a release is installed, loaded and upgraded on real pods; needs what pods needs
  pods-chain      two pods load anvil behind a Service; needs what pods needs
  pods-outages    pods, a node or the operator are taken away: status, board, alerts and verdict agree; needs Go and what pods needs
  clouds          infra/'s example stack under load on real nodes in three clusters; needs Go and what pods needs
  all             all of them (default)

  --install         installs the system packages that these suites need (Debian's apt-get)
  --only PATTERN    tests whose name matches
  --short           of pods: one testnet is created, loaded, broken and deleted
  --cases N         of control-plane: kills of an operator and lost events, of which there are hundreds (default 8)
  --exhaustive      every case instead of a choice by SHARDNET_SEED
  --kubernetes V    a version that conda-forge has (default ${KUBERNETES_DEFAULT}), oldest, or newest, which is compiled with Go

With CI=true, or when it is asked for by name, a suite that cannot run here is a failure, and so is one of which no test
ran. Names of --only need to be in one suite of several.
`

const options = {
  install: { type: 'boolean', default: false },
  only: { type: 'string' },
  short: { type: 'boolean', default: false },
  kubernetes: { type: 'string' },
  cases: { type: 'string' },
  exhaustive: { type: 'boolean', default: false },
  help: { type: 'boolean', default: false },
} as const

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({ allowPositionals: true, options })
  if (values.help) {
    process.stdout.write(USAGE)
    return 0
  }
  const [name = 'all', ...others] = positionals
  if (others.length > 0 || (name !== 'all' && !isSuiteName(name))) {
    process.stderr.write(`no such suite: ${positionals.join(' ')}\n\n${USAGE}`)
    return 2
  }
  const { cases, kubernetes } = values
  const versionProblem = kubernetesProblem(kubernetes ?? KUBERNETES_DEFAULT)
  const problems = [
    cases !== undefined && values.exhaustive && '--cases, --exhaustive: expected one of them',
    cases !== undefined &&
      !/^[1-9]\d*$/.test(cases) &&
      `--cases: expected a whole number of at least 1, got "${cases}"`,
    values.short && name !== 'pods' && `--short: expected the suite pods, got ${name}`,
    versionProblem !== null && `--kubernetes: ${versionProblem}`,
  ].filter((problem) => problem !== false)
  if (problems.length > 0) {
    process.stderr.write(`${problems.join('\n')}\n`)
    return 2
  }
  // The files of a suite run as processes of their own.
  if (kubernetes !== undefined) process.env['SHARDNET_KUBERNETES'] = kubernetes
  return runSuites({
    suites: name === 'all' ? suiteNames : [name],
    mustRun: name !== 'all' || process.env['CI'] === 'true',
    install: values.install,
    only: values.only ?? null,
    isShort: values.short,
    cases: values.exhaustive ? 'all' : cases === undefined ? null : Number(cases),
  })
}

try {
  process.exitCode = await main()
} catch (error) {
  const isMisspelt = error instanceof TypeError && 'code' in error
  if (!(error instanceof E2eError || error instanceof StuckError) && !isMisspelt) throw error
  process.stderr.write(`${error.message}\n`)
  process.exitCode = isMisspelt ? 2 : 3
}
