/**
 * Keeps a private text (`../api/private-texts.ts`) from returning in what the user's own code
 * prints or throws. Output is masked before it is cut or reworded, since the rest of a text is no
 * longer recognised. The command does that on one machine. In a cluster the agent masks what it
 * quotes or hands to a load, and the hub masks what it stores.
 *
 * A mask has as many bytes as its text, so that offsets and line numbers in a log stay right.
 */
import type { LoadResult } from '@shardnet/load-generator'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { listPrivateTexts } from '../api/private-texts.ts'
import { LOG_MARK } from '../program/log-mark.ts'

/** The least masked length of any line, of one with letters and digits, and of such a word. */
const LENGTH_MIN = { text: 8, mixed: 5, word: 12 }
/** The most bytes of one mask. A regular expression takes no literal of 32,768 or more. */
const PIECE_BYTES_MAX = 4_096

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

/** Cuts a text into pieces of about equal length, with a character for each byte. */
function cutIntoPieces(text: string): readonly string[] {
  const bytes = Buffer.from(text).toString('latin1')
  const length = Math.ceil(bytes.length / PIECE_BYTES_MAX)
  const findStart = (piece: number) => Math.floor((piece * bytes.length) / length)
  return Array.from({ length }, (_, at) => bytes.slice(findStart(at), findStart(at + 1)))
}

/** A document, of which only the fields with private texts are read. */
type Source = { readonly spec: unknown } | KubernetesObject | null | undefined

/** The masks for the private texts of some documents. */
export class Masks {
  /** The mask of each text, both with a character for each byte. A log's head has to stay. */
  readonly #masks = new Map([[LOG_MARK, LOG_MARK]])
  #pattern: RegExp | undefined

  constructor(documents: readonly Source[] = []) {
    this.add(documents)
  }

  /** Masks the private texts of these documents from now on, also as JSON and URLs spell them. */
  add(documents: readonly Source[]): void {
    const texts = documents.flatMap((each) => [...listPrivateTexts([{ spec: each?.spec }])])
    for (const [path, text] of texts) {
      const variable = /\benv\.(\w+)$/.exec(path)?.[1]
      const name = variable === undefined ? '' : `$${variable}`
      const spellings = listMaskedParts(text.toWellFormed()).flatMap((part) => {
        return [part, JSON.stringify(part).slice(1, -1), encodeURIComponent(part)]
      })
      for (const bytes of spellings.flatMap(cutIntoPieces)) {
        const mask = (name.length > bytes.length ? '' : name).padEnd(bytes.length, '*')
        this.#masks.getOrInsert(bytes, mask)
      }
    }
    this.#pattern = undefined
  }

  /** Masks whole lines of any encoding. */
  maskBytes(bytes: Buffer): Buffer {
    // One text may begin with another.
    this.#pattern ??= new RegExp(
      [...this.#masks.keys()]
        .sort((a, b) => b.length - a.length)
        .map((text) => RegExp.escape(text))
        .join('|'),
      'g',
    )
    const text = bytes.toString('latin1')
    const masked = text.replaceAll(this.#pattern, (found) => this.#masks.get(found) ?? '')
    return Buffer.from(masked, 'latin1')
  }

  /** Masks a text. */
  readonly maskText = (text: string): string => this.maskBytes(Buffer.from(text)).toString()

  /** Masks the fields of a result that can quote a script or an application. */
  maskResult(result: LoadResult): LoadResult {
    const { maskText } = this
    const { verdict, scenario, chain } = result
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
    }
  }
}
