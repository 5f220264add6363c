import { basename } from 'node:path'
import type { SourceFile } from './source-file.ts'

/** A word that only this project used for something, and what the field calls it. */
interface RetiredWord {
  /** A regular expression: of names as they are written, with their capitals. */
  readonly name: string
  readonly instead: string
  /** Paths in which the word has its one meaning. */
  readonly keptIn?: RegExp
}

const RETIRED: readonly RetiredWord[] = [
  { name: '^[A-Z]\\w*Hands$', instead: 'Executor' },
  { name: 'LiveBook', instead: 'LiveStats' },
  { name: 'NonceBook', instead: 'NonceTracker' },
  { name: 'RoomBook', instead: 'CapacityTracker' },
  { name: 'ShardLook', instead: 'PodPolling' },
  { name: '^looks?$|^look(?!Up)[A-Z]|Look(?!up|Up)|^LOOKS?_', instead: 'poll' },
  { name: '^room|[a-z]Room|^Room|ROOM', instead: 'capacity', keptIn: /^tools\// },
  {
    name: '^world|World',
    instead: 'snapshot or platform; a world is simulated',
    keptIn: /^(?:simulator|proof)\/|\/test\//,
  },
  { name: '^lack|Lack|^trouble|Trouble', instead: 'problem or fault' },
  { name: '^strays$|Strays', instead: 'orphans' },
  { name: '^tell$|^told|Told', instead: 'report or reported' },
]

/** Retired everywhere: as a part of a name in any case, in strings, in comments and on pages. */
const DOOR = /(?<![A-Za-z])doors?(?![a-z])|Doors?(?![a-z])|(?<![A-Z])DOORS?(?![A-Z])/
const INSTEAD_OF_DOOR = 'API, admin API, endpoint or admission queue'

/** Where that word stays: in these paths, as far as `use` matches. */
const DOOR_EXCEPTIONS: readonly { readonly paths: RegExp; readonly use: RegExp }[] = [
  // The field `door` of result.json is a promise to users: their scripts and old results have it.
  { paths: /^load-generator\//, use: /\.door\b|\bdoor:(?= \S+[,} ])|\['door'\]/g },
  { paths: /\.md$/, use: /`door(?:\.\w+)?`/g },
  // An export of the committed kernel.wasm: another name needs another binary.
  { paths: /^native\/|^node\/src\/host\/signatures\//, use: /door_version/g },
  // The rule and its test have to spell the word.
  { paths: /^tools\/(?:tidy\/words|test\/tidy\.test)\.ts$/, use: /.+/g },
]

/** Comments, patterns as arguments, and texts; what is left of a source are its names. */
const PROSE =
  /\/\*[\s\S]*?\*\/|\/\/.*|(?<=[(,]\s*)\/(?:[^/\\\n]|\\.)+\/|'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|`(?:[^`\\]|\\.)*`/g

/** Words are those of the field. */
export function wordProblems(files: readonly SourceFile[]): readonly string[] {
  return [...files.flatMap(doorProblems), ...retiredNameProblems(files)]
}

function doorProblems({ path, text }: SourceFile): readonly string[] {
  if (!/\.(?:ts|cjs|md)$/.test(path)) return []
  const exceptions = DOOR_EXCEPTIONS.filter(({ paths }) => paths.test(path))
  const hasWord = (line: string): boolean =>
    DOOR.test(exceptions.reduce((rest, { use }) => rest.replace(use, ''), line))
  const lines = text.split('\n').flatMap((line, at) => (hasWord(line) ? [`${path}:${at + 1}`] : []))
  return [...(DOOR.test(path) ? [path] : []), ...lines].map(
    (place) => `${place}: "door" is a retired word; say ${INSTEAD_OF_DOOR}`,
  )
}

/** Names of files, in code, and where a comment speaks of code. */
function retiredNameProblems(files: readonly SourceFile[]): readonly string[] {
  const retired = RETIRED.map((word) => ({ ...word, pattern: new RegExp(word.name) }))
  const any = new RegExp(RETIRED.map(({ name }) => name).join('|'))
  return files
    .filter(({ path }) => /\.(?:ts|cjs)$/.test(path))
    .flatMap((file) =>
      namesOf(file)
        .filter((name) => any.test(name))
        .flatMap((name) => {
          const word = retired.find(({ pattern }) => pattern.test(name))
          if (word === undefined || word.keptIn?.test(file.path)) return []
          return [`${file.path}: ${name} has a retired word; say ${word.instead}`]
        }),
    )
}

function namesOf({ path, text }: SourceFile): readonly string[] {
  const fileName = basename(path).replace(/(?:^|[-.])(\w)/g, (_, first: string) =>
    first.toUpperCase(),
  )
  const code = text.replace(PROSE, (prose) =>
    // In a comment only what has capitals inside is a name.
    prose.startsWith('/') ? (prose.match(/\w*[a-z][A-Z]\w*/g)?.join(' ') ?? '') : ' ',
  )
  return [...new Set([fileName, ...(code.match(/[A-Za-z]\w*/g) ?? [])])]
}
