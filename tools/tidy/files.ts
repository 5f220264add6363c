import type { SourceFile } from './source-file.ts'

const LINES_MAX = 800
const COLUMNS_MAX = 100
const MANUAL_WORDS_MAX = 27_000
/** Spelt with classes so that this file passes its own rule. */
const leftover = /\b(?:TO[D]O|FIX[M]E)\b/

/** No file grows beyond what one sitting can read. */
export function lengthProblems(files: readonly SourceFile[]): readonly string[] {
  return files
    .filter(({ path }) => /\.(?:ts|cjs|rs|sh)$/.test(path))
    .map(({ path, text }) => ({ path, lines: text.split('\n').length - 1 }))
    .filter(({ lines }) => lines > LINES_MAX)
    .map(
      ({ path, lines }) => `${path}: ${lines} lines, the limit is ${LINES_MAX}; split it by noun`,
    )
}

/**
 * The manual, which is the tutorial and the how-to guides, stays as short as a user can finish.
 * Words are counted as `wc -w` counts them.
 */
export function docsLengthProblems(files: readonly SourceFile[]): readonly string[] {
  const words = files
    .filter(({ path }) => /^docs\/(?:tutorial|how-to\/.*)\.md$/.test(path))
    .reduce((sum, { text }) => sum + (text.match(/\S+/g)?.length ?? 0), 0)
  if (words <= MANUAL_WORDS_MAX) return []
  return [`docs: the manual has ${words} words, the limit is ${MANUAL_WORDS_MAX}`]
}

/** The formatter keeps code within its width, and leaves comments as they are. */
export function commentWidthProblems(files: readonly SourceFile[]): readonly string[] {
  return files
    .filter(({ path }) => /\.(?:ts|cjs)$/.test(path))
    .flatMap(({ path, text }) =>
      text
        .split('\n')
        .flatMap((line, index) =>
          line.length > COLUMNS_MAX && /^\s*\/?\*|(?:^|\s)\/\/ /.test(line)
            ? [`${path}:${index + 1}: comments have up to ${COLUMNS_MAX} columns`]
            : [],
        ),
    )
}

/**
 * kebab-case, because some file systems cannot tell capitals apart. Root pages have their customary
 * capitals.
 */
export function nameProblems(files: readonly SourceFile[]): readonly string[] {
  return files
    .filter(({ path }) => /\.(?:ts|cjs)$/.test(path))
    .filter(
      ({ path }) => !path.split('/').every((part) => /^[a-z0-9]+(?:[-.][a-z0-9]+)*$/.test(part)),
    )
    .map(({ path }) => `${path}: names of files and folders are kebab-case`)
}

/** Unfinished work is an issue, not a remark in the code. */
export function leftoverProblems(files: readonly SourceFile[]): readonly string[] {
  return files.flatMap(({ path, text }) =>
    text
      .split('\n')
      .flatMap((line, index) =>
        leftover.test(line) ? [`${path}:${index + 1}: unfinished work belongs into an issue`] : [],
      ),
  )
}

/** Pages describe the present. Only measurements have to say at which commit they were taken. */
export function commitHashProblems(files: readonly SourceFile[]): readonly string[] {
  return files
    .filter(({ path }) => path.endsWith('.md') && path !== 'docs/reference/benchmarks.md')
    .flatMap(({ path, text }) =>
      (text.match(/(?<!gas: )\b(?!ed25519)[0-9a-f]{7}\b/g) ?? []).map(
        (hash) => `${path}: ${hash} looks like a commit; only the benchmarks page names commits`,
      ),
    )
}

/** One page, one title. */
export function titleProblems(files: readonly SourceFile[]): readonly string[] {
  return files
    .filter(({ path }) => path.endsWith('.md'))
    .map(({ path, text }) => ({ path, titles: titlesOf(text) }))
    .filter(({ titles }) => titles !== 1)
    .map(({ path, titles }) => `${path}: has ${titles} titles ("# …"), a page has one`)
}

function titlesOf(text: string): number {
  const prose = text.replace(/^(```|~~~)[\s\S]*?^\1/gm, '')
  return prose.match(/^# \S/gm)?.length ?? 0
}

/** Names at the root that users and their scripts rely on. */
const FIXED_FILES = ['package.json', 'tsconfig.json']
const FIXED_FOLDERS = ['node', 'operator', 'infra', 'charts', 'dashboards', 'load-generator']

/** The fixed names exist, and each of those folders and each package has a README. */
export function readmeProblems(
  files: readonly SourceFile[],
  workspaces: readonly string[],
): readonly string[] {
  const paths = new Set(files.map(({ path }) => path))
  const readmes = [...new Set([...FIXED_FOLDERS, ...workspaces])].map((at) => `${at}/README.md`)
  return [...FIXED_FILES, ...readmes]
    .filter((path) => !paths.has(path))
    .map((path) => `${path}: is missing`)
}
