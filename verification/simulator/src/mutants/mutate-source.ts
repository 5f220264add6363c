import { registerHooks } from 'node:module'
import type { Edit, Mutant } from './mutant.ts'

const MARKS = /^ *\/\/ mutant: (.+)$/gm

/** The marks in a source. */
export function marksOf(source: string): readonly string[] {
  return [...source.matchAll(MARKS)].flatMap(([, marks = '']) => marks.split(', '))
}

/**
 * The source with another text for what stands below a mark: a statement, a member or an operand,
 * with all its lines. The formatter indents those, or begins them with a closing bracket.
 * @throws RangeError when the mark, or the part to edit, does not stand there exactly once.
 */
export function applyEdit(source: string, mark: string, edit: Edit): string {
  const below = new RegExp(
    `(^( *)// mutant: (?:.+, )?${mark}(?:, .+)?\\n\\2)(\\S.*(?:\\n+\\2(?: |[)\\]}]|else\\b).*)*)`,
    'gm',
  )
  const found = [...source.matchAll(below)]
  if (found.length !== 1) throw new RangeError(`the mark ${mark} is there ${found.length} times`)
  const [all = '', head = '', , code = ''] = found[0] ?? []
  const [part, replacement] = typeof edit === 'string' ? [code, edit || ';'] : edit
  const count = code.split(part).length - 1
  if (count !== 1) throw new RangeError(`"${part}" is below ${mark} ${count} times, not once`)
  return source.replace(all, () => head + code.replace(part, replacement))
}

/**
 * From now on this thread loads the sources of the project with these edits. Call it before
 * anything of the node is loaded; the function returned says which marks were not met.
 */
export function mutateOnLoad(edits: Mutant['edits']): () => readonly string[] {
  const open = new Set(Object.keys(edits))
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context)
      if (!url.endsWith('.ts')) return loaded
      let source = textOf(loaded.source)
      for (const mark of marksOf(source).filter((one) => open.has(one))) {
        source = applyEdit(source, mark, edits[mark] ?? '')
        open.delete(mark)
      }
      return { ...loaded, source }
    },
  })
  return () => [...open]
}

function textOf(source: unknown): string {
  if (typeof source === 'string') return source
  if (source instanceof Uint8Array) return new TextDecoder().decode(source)
  throw new TypeError('a module has a source')
}
