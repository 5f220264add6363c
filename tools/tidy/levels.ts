import { posix } from 'node:path'
import { importsOf, resolveRelative } from './imports.ts'
import type { SourceFile } from './source-file.ts'

const FOLDER_FILES_MAX = 35

/**
 * The folders below each root, from the lowest level to the highest; `.` is the root itself. A file
 * imports only from its own folder and from lower levels, also types and lazily. Where a level
 * names a folder but not its subfolders, a root of its own orders them.
 */
const LEVELS: Readonly<Record<string, readonly (readonly string[])[]>> = {
  'node/src/host': [
    ['common', 'crypto', 'metrics'],
    ['storage', 'network'],
    ['admin', 'membership', 'snapshot'],
    ['chain'],
    ['rpc'],
    ['validator'],
    ['startup', 'dense'],
    ['.'],
  ],
  'audit/src': [
    ['formats', 'findings'],
    ['replay'],
    ['read'],
    ['checks'],
    ['join'],
    ['outcome'],
    ['pieces', '.'],
  ],
  // The engine lies below the drivers, and reaches a chain only through the interface `Driver`.
  'load-generator/src': [
    ['common'],
    ['result'],
    ['workload', 'counting', 'resources'],
    ['analysis'],
    ['verdict', 'cost'],
    ['engine', 'report'],
    ['search', 'metrics'],
    ['drivers'],
    ['runs'],
    ['pod', 'schema', 'external', '.'],
  ],
  'load-generator/src/workload': [
    ['arrivals'],
    ['api'],
    ['applications/invariants', 'replay'],
    ['applications'],
    ['profiles'],
    ['.'],
  ],
  'load-generator/src/drivers': [
    ['shardnet', 'chain'],
    ['evm', 'cometbft', 'own'],
  ],
  // Only the controllers talk to API servers, and hub and member run without each other.
  'operator/src': [
    ['common'],
    ['api'],
    ['crd', 'safety'],
    ['plan'],
    ['objects', 'keys'],
    ['client', 'local', 'chart'],
    ['program'],
    ['logs'],
    ['hub', 'member', 'agent'],
    ['run', 'user', 'program-run'],
    ['.'],
  ],
  'cli/src': [
    ['process'],
    ['results'],
    ['arguments'],
    ['testnet'],
    ['view'],
    ['backends'],
    ['client', 'sweep', 'library'],
    ['commands'],
    ['.'],
  ],
  'operator/src/api': [['schema'], ['.']],
  'operator/src/plan': [
    ['kubernetes', 'keys'],
    ['network'],
    ['resharding', 'shard', 'faults'],
    ['loads'],
    ['testnet'],
    ['status'],
    ['.'],
  ],
  'operator/src/hub': [['clusters'], ['keys', 'faults'], ['loads'], ['testnet'], ['.']],
  'operator/src/local': [['state'], ['processes'], ['network'], ['.']],
}

/** Reports imports that break the order of `LEVELS`, and folders that have no level. */
export function levelProblems(files: readonly SourceFile[]): readonly string[] {
  return Object.entries(LEVELS).flatMap(([root, levels]) => {
    const folderOf = (path = '') => {
      if (!path.startsWith(`${root}/`)) return undefined
      const folder = posix.dirname(path.slice(root.length + 1))
      const [first = ''] = folder.split('/')
      return `${root}/${first}` in LEVELS ? first : folder
    }
    const levelOf = (folder: string) => levels.findIndex((level) => level.includes(folder))
    return files.flatMap((file) => {
      const own = folderOf(file.path)
      if (own === undefined) return []
      if (levelOf(own) < 0) return [`${file.path}: ${own} is not in LEVELS`]
      return importsOf(file).flatMap((specifier) => {
        if (specifier.split('/', 2).join('/') === `@shardnet/${root.split('/')[0]}`)
          return [`${file.path}: imports ${specifier}, which hides its level; use a relative path`]
        const target = folderOf(resolveRelative(file.path, specifier))
        if (target === undefined || target === own || levelOf(target) < levelOf(own)) return []
        return [`${file.path}: imports ${target}, which is not below ${own} in LEVELS`]
      })
    })
  })
}

/** A folder of the platform is one subject, and not a drawer for many. */
export function folderSizeProblems(files: readonly SourceFile[]): readonly string[] {
  const ordered = files.filter(({ path }) =>
    /^(?:audit|load-generator|operator|cli)\/src\//.test(path),
  )
  return [...Map.groupBy(ordered, ({ path }) => posix.dirname(path))]
    .filter(([, { length }]) => length > FOLDER_FILES_MAX)
    .map(([folder, { length }]) => `${folder}: ${length} files, the limit is ${FOLDER_FILES_MAX}`)
}
