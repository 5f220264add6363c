import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { packageOf } from '../programs/bundler.ts'
import { installed, projectRoot } from '../run.ts'

/** Declaration files that import only each other. */
export interface Declarations {
  /** Texts by their paths in the package. */
  readonly files: ReadonlyMap<string, string>
  /** Folders of the packages of others whose declarations are among them. */
  readonly packages: readonly string[]
}

/** A comment, which may show an import, or the specifier of a real one. */
const SPECIFIER = /\/\*[^]*?\*\/|^\s*\/\/.*$|(?<=\b(?:from|import) ?\(?)(["'])([^"'\n]+)\1/gm

/** Where a package has the declarations of a module, given by its path from the root. */
export function declarationPath(module: string): string {
  // npm takes a folder `node_modules` for its own.
  return `types/${module.replaceAll('node_modules/', 'vendor/').replace(/\.[jt]s$/, '.d.ts')}`
}

/**
 * The declarations of these sources and of all that they reach, in our workspaces or in other
 * packages.
 * @throws when one of them needs the types of Node, which a page does not have.
 */
export async function declarationsOf(entries: readonly string[]): Promise<Declarations> {
  const emitted = mkdtempSync(join(tmpdir(), 'shardnet-types-'))
  try {
    await emit(entries, emitted)
    const files = new Map<string, string>()
    // A set also visits what is added to it meanwhile.
    const modules = new Set(entries)
    for (const module of modules) {
      const from = module.endsWith('.ts') ? emitted : projectRoot
      const text = readFileSync(join(from, module.replace(/\.[jt]s$/, '.d.ts')), 'utf8')
      const own = declarationPath(module)
      const linked = text.replaceAll(SPECIFIER, (comment, _, specifier?: string) => {
        if (specifier === undefined) return comment
        const target = resolved(specifier, module)
        modules.add(target)
        const path = relative(dirname(own), declarationPath(target)).replace(/\.d\.ts$/, '.js')
        return `'${path.startsWith('.') ? path : `./${path}`}'`
      })
      files.set(own, linked)
    }
    return { files, packages: [...new Set([...modules].flatMap(packageOf))] }
  } finally {
    rmSync(emitted, { recursive: true })
  }
}

function resolved(specifier: string, importer: string): string {
  if (specifier.startsWith('.')) return join(dirname(importer), specifier)
  if (specifier.startsWith('node:')) throw new Error(`the types of ${importer} need ${specifier}`)
  return relative(projectRoot, fileURLToPath(import.meta.resolve(specifier)))
}

function listWorkspaceImports(module: string): readonly string[] {
  const matches = readFileSync(join(projectRoot, module), 'utf8').matchAll(SPECIFIER)
  return [...matches].flatMap(([, , specifier]) =>
    specifier?.startsWith('@shardnet/') ? resolved(specifier, module) : [],
  )
}

async function emit(entries: readonly string[], folder: string): Promise<void> {
  const project = {
    extends: join(projectRoot, 'tsconfig.json'),
    compilerOptions: {
      noEmit: false,
      declaration: true,
      emitDeclarationOnly: true,
      rootDir: projectRoot,
      outDir: folder,
      typeRoots: [join(projectRoot, 'node_modules', '@types')],
    },
    // tsc writes nothing for a workspace that it reaches only through node_modules.
    include: [join(projectRoot, 'protocol', 'src')],
    files: [...entries, ...entries.flatMap(listWorkspaceImports)].map((path) =>
      join(projectRoot, path),
    ),
  }
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(project))
  await promisify(execFile)(installed('tsc'), ['-p', folder]).catch((error: { stdout: string }) => {
    throw new Error(`tsc writes no declarations:\n${error.stdout}`, { cause: error })
  })
}
