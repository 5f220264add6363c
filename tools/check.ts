/**
 * `npm run check`: types, lint, format, unused code, and the tests in `tools/test`, one of which
 * applies the rules of `tidy` to the tree. Like the other programs here, it is started by
 * `cli/launch.cjs`, which has a table of them.
 *
 * Those are `format.ts`, `generate.ts` (files that code makes, with `folder-maps.ts`), `test.ts`
 * and `suites.ts` (tests, see `suites/runner.ts`), `test-infra.ts`, `image.ts` (see
 * `image/project-image.ts`), `pack.ts` (the npm packages) and `release.ts` (all files of a
 * release). The remaining files are their helpers: `run.ts` starts a program in the project's root,
 * `command-line.ts` reads flags, `test-counts.ts` reads the counts in a test's output, and
 * `user-cache-folder.ts` and `recently-used.ts` manage a cache that clones share.
 */

import { installed, run } from './run.ts'

interface Step {
  readonly name: string
  readonly command: string
  readonly words: readonly string[]
}

const steps: readonly Step[] = [
  { name: 'types', command: installed('tsc'), words: ['-p', 'tsconfig.json'] },
  { name: 'lint', command: installed('oxlint'), words: [] },
  { name: 'format', command: installed('oxfmt'), words: ['--check'] },
  { name: 'unused code', command: installed('knip'), words: ['--treat-config-hints-as-errors'] },
  {
    name: 'tidy',
    command: process.execPath,
    // The tests of the image fetch Node and its libraries, and belong to the suite `test`.
    words: ['--test', '--test-reporter=dot', 'tools/test/!(image*).test.ts'],
  },
]

// Every step runs, whatever the one before it found: a person fixes all of it in one go.
const failed: string[] = []
for (const { name, command, words } of steps) {
  console.log(`\n== ${name}`)
  if ((await run(command, words)) !== 0) failed.push(name)
}
console.log(failed.length === 0 ? '\ncheck passed' : `\ncheck failed: ${failed.join(', ')}`)
process.exitCode = failed.length === 0 ? 0 : 1
