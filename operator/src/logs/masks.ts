/**
 * Keeps a private text from returning in what the user's code prints or throws. Output is masked
 * before it is cut, since half a text is not recognised. In a cluster the agent masks what it
 * quotes or hands to a load, and the hub masks what it stores.
 *
 * A mask has as many bytes as its text, so that offsets and line numbers in a log stay right.
 */
import type { LoadResult } from '@shardnet/load-generator'
import { unescape } from 'node:querystring'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { LOG_MARK } from '../program/log-mark.ts'
import { listPrivateTexts } from './private-texts.ts'

/** The least masked length of a line or password, of one with letters and digits, and of a word. */
const LENGTH_MIN = { text: 8, mixed: 5, word: 12 }
/** The most bytes of one mask. A regular expression takes no literal of 32,768 or more. */
const PIECE_BYTES_MAX = 4_096

const isMixed = (text: string) => /^\S+$/.test(text) && /\d/.test(text) && /[a-z]/i.test(text)

const SECRET_NAME =
  /(?:(?<!by|com)pass(?:word|wd|phrase)?|pwd?|secret|token|auth|(?:api|access|secret|private)[-_.]?key)/
    .source
/** A word of a shell, in quotes or bare. One that begins as a variable, path or flag is none. */
const VALUE =
  /(?:'([^'\n]{1,256})'|"([^"$\n][^"\n]{0,255})"|(?![-$/]|\.\.?\/)([^\s'"`;&|<>]{1,256}))/.source
/** The places in which a script has a password. One group of a match has it. */
const PASSWORD_PLACES = [
  // DB_PASSWORD=VALUE, "password": "VALUE"
  String.raw`${SECRET_NAME}["']?[ \t]{0,9}[=:][ \t]{0,9}${VALUE}`,
  // --password VALUE
  String.raw`(?<![\w-])-[\w.-]{0,40}?${SECRET_NAME}[ \t]{1,9}(?:\\\n\s{0,40})?${VALUE}`,
  // echo VALUE > password.txt, echo VALUE | node --password-stdin
  String.raw`\b(?:echo|printf|yes) (?:-n |["']?%s\S{0,3} )?${VALUE} ?[>|].{0,200}?${SECRET_NAME}`,
  // --user NAME:VALUE
  String.raw`(?<![\w-])(?:-u|--user)[ =]["']?[^\s:]{1,64}:([^\s'"$][^\s'"]{0,255})`,
  // https://NAME:VALUE@HOST, https://VALUE@HOST
  String.raw`://(?:[^\s/:@]{0,64}:)?([^\s/$][^\s/]{0,255})@`,
].map((source) => new RegExp(source, 'gi'))

/**
 * Lists the parts of a private text that are masked: its lines, what stands in the place of a
 * password, and the words that look like keys. Masks for shorter ones, such as `1` or `true`, would
 * make a log unreadable.
 */
export function listMaskedParts(text: string): readonly string[] {
  const lines = text.split('\n').map((line) => line.trim())
  const passwords = PASSWORD_PLACES.flatMap((place) => [...text.matchAll(place)])
    .map((match) => match.slice(1).join(''))
    .flatMap((password) => [password, unescape(password)])
  const words = text.match(/[\w+-]+/g) ?? []
  const isLong = (part: string) =>
    part.length >= (isMixed(part) ? LENGTH_MIN.mixed : LENGTH_MIN.text)
  return [
    ...[...lines, ...passwords].filter(isLong),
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

  /** Replaces the private texts in whole lines of a log by masks, and keeps all other bytes. */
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

  /** Replaces the private texts in a string by masks. */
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
