const PROGRAM = /\b(?:docker|helm|kubectl|npm|npx|pulumi) \S/
/** Such as `helm uninstall`: a sentence speaks of it, and nobody types it so. */
const VERB_ALONE = /^(?:helm|kubectl)\s\w+$/

/**
 * The commands of a Markdown page, in their order: the lines of its `sh` blocks, what is typed in
 * its `console` blocks, and code in a sentence that begins with a program's name.
 */
export function commandsInPage(page: string): readonly string[] {
  const pieces = page.replaceAll(/ *\\\n */g, ' ').matchAll(/^```(\w*)\n(.*?)^```|`([^`]+)`/gms)
  return [...pieces].flatMap(([, language, block = '', code = '']) => {
    const lines = block.split('\n').filter((line) => line !== '')
    if (language === 'sh') return lines.map(withoutRemark)
    if (language === 'console')
      return lines.filter((line) => line.startsWith('$ ')).map((line) => line.slice(2))
    const isCommand = code.search(PROGRAM) === 0 && !VERB_ALONE.test(code)
    return isCommand ? [code.replaceAll(/\s+/g, ' ')] : []
  })
}

/** The commands in the rendered notes of a chart: from a program's name to the remark behind it. */
export function commandsInNotes(notes: string): readonly string[] {
  return notes.split('\n').flatMap((line) => {
    const at = line.search(PROGRAM)
    return at === -1 ? [] : [withoutRemark(line.slice(at))]
  })
}

function withoutRemark(line: string): string {
  return line.replace(/(?: #| {2}).*/, '')
}
