import { quickTests, stepsByPath } from './suites/choose.ts'
import { runCommandLine } from './suites/runner.ts'

const USAGE = `usage: npm test [-- PATH…] [OPTIONS]

Runs test files in your environment, and installs no system package. Without a path it runs those
that belong to no slow suite; npm run suites -- --all --list names the others.

  PATH            a test file, or a folder with some, slow ones included`

process.exitCode = await runCommandLine({
  usage: USAGE,
  choose: (paths, form) => (paths.length > 0 ? stepsByPath(paths, form) : [quickTests(form)]),
  env: process.env,
  install: false,
})
