/**
 * Keeps a private text (`../arguments/private-texts.ts`) from returning to a run's folder in what
 * the user's own code prints or throws. The command notes these texts as it reads its documents,
 * and every log, result and error passes through a mask on its way into the folder.
 *
 * A mask has as many bytes as its text, so that offsets and line numbers in a log stay right.
 */
import type { LoadResult } from '@shardnet/load-generator'
import { LOG_MARK } from '@shardnet/operator/program'

/** The least masked length of any line, of one with letters and digits, and of such a word. */
const LENGTH_MIN = { text: 8, mixed: 5, word: 12 }

/** The mask of each noted text, both with a character for each byte. A log's head has to stay. */
const masks = new Map([[LOG_MARK, LOG_MARK]])
let pattern: RegExp | undefined

const isMixed = (text: string) => /^\S+$/.test(text) && /\d/.test(text) && /[a-z]/i.test(text)

/**
 * Lists the parts of a private text that are masked: its lines, and the words that look like keys.
 * Masks for shorter ones, such as `1` or `true`, would make a log unreadable.
 */
export function listMaskedParts(text: string): readonly string[] {
  const lines = text.split('\n').map((line) => line.trim())
  const words = text.match(/[\w+-]+/g) ?? []
  return [
    ...lines.filter((line) => line.length >= (isMixed(line) ? LENGTH_MIN.mixed : LENGTH_MIN.text)),
    ...words.filter((word) => isMixed(word) && word.length >= LENGTH_MIN.word),
  ]
}

/** Has these texts, by their paths, masked from now on, also as JSON and URLs spell them. */
export function addMasks(texts: ReadonlyMap<string, string>): void {
  for (const [path, text] of texts) {
    const variable = /\benv\.(\w+)$/.exec(path)?.[1]
    const name = variable === undefined ? '' : `$${variable}`
    const spellings = listMaskedParts(text.toWellFormed()).flatMap((part) => {
      return [part, JSON.stringify(part).slice(1, -1), encodeURIComponent(part)]
    })
    for (const spelling of spellings) {
      const bytes = Buffer.from(spelling).toString('latin1')
      masks.getOrInsert(bytes, (name.length > bytes.length ? '' : name).padEnd(bytes.length, '*'))
    }
  }
  pattern = undefined
}

/** Masks the noted texts in whole lines of any encoding. */
export function maskBytes(bytes: Buffer): Buffer {
  // One text may begin with another.
  pattern ??= new RegExp(
    [...masks.keys()]
      .sort((a, b) => b.length - a.length)
      .map((text) => RegExp.escape(text))
      .join('|'),
    'g',
  )
  const masked = bytes.toString('latin1').replaceAll(pattern, (text) => masks.get(text) ?? '')
  return Buffer.from(masked, 'latin1')
}

/** Masks the noted texts in a text. */
export function maskText(text: string): string {
  return maskBytes(Buffer.from(text)).toString()
}

/** Masks the fields of a result that can quote a script, a pod's log or an application. */
export function maskResult(result: LoadResult): LoadResult {
  const { verdict, scenario, chain, logs } = result
  const { reasons, notes, criteria, quotes } = verdict
  const program = chain?.program
  const check = program?.check && { ...program.check, message: maskText(program.check.message) }
  return {
    ...result,
    verdict: {
      ...verdict,
      reasons: reasons.map(maskText),
      notes: notes.map(maskText),
      criteria: criteria.map((each) => ({ ...each, measured: maskText(each.measured) })),
      ...(quotes && { quotes: quotes.map((each) => ({ ...each, text: maskText(each.text) })) }),
    },
    ...(scenario?.example && { scenario: { ...scenario, example: maskText(scenario.example) } }),
    ...(chain && program && check && { chain: { ...chain, program: { ...program, check } } }),
    ...(logs && { logs: logs.map((each) => ({ ...each, lines: each.lines.map(maskText) })) }),
  }
}
