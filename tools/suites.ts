import { fixedList, stepsByName, stepsByPath } from './suites/choose.ts'
import { runCommandLine } from './suites/runner.ts'

const USAGE = `usage: npm run suites [-- SUITE… SUITE:STEP… PATH…] [OPTIONS]
       .ci/run [SUITE… SUITE:STEP… PATH…] [OPTIONS]

Runs suites, single steps or test files: npm run suites on the working tree, .ci/run on the last
commit in a fresh clone. Without a name it runs the fixed list that every change has to pass.
CONTRIBUTING.md says which suite to run after which change. Some steps need root, micromamba or Go,
and install Debian's packages.
`

/** The launcher's bundles, a release to test instead of building one, and Ethereum's test data. */
const KEPT_VARIABLES = new Set([
  'SHARDNET_EXECUTION_APIS',
  'SHARDNET_PROGRAMS',
  'SHARDNET_RELEASE',
  'SHARDNET_STATE_TESTS',
])

/** The environment without what would make a step run other tests, or on another cluster. */
function cleanEnvironment(): NodeJS.ProcessEnv {
  const { env } = process
  for (const name of Object.keys(env))
    if (/^(?:KUBECONFIG$|SHARDNET_)/.test(name) && !KEPT_VARIABLES.has(name)) delete env[name]
  if (env['NODE_OPTIONS']?.includes('--test') === true) delete env['NODE_OPTIONS']
  // With it, a test that cannot run on this machine fails instead of being skipped.
  env['CI'] = 'true'
  return env
}

process.exitCode = await runCommandLine({
  usage: USAGE,
  choose: (words, form) => {
    if (words.length === 0) return fixedList(form)
    const names = words.filter((word) => !word.includes('/'))
    const paths = words.filter((word) => word.includes('/'))
    return [...stepsByName(names, form), ...stepsByPath(paths, form)]
  },
  env: cleanEnvironment(),
  install: true,
})
