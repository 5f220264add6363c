/**
 * Keeps the texts that may hold a secret out of a run's folder. They are known by their fields and
 * not by their look: a program's scripts and variables, a workload's options, and the annotations
 * of pods. A repetition takes each from the manifest that the run had it from, if its digest still
 * matches, and asks for the others. `rerun-folder.ts` calls this, and so do the commands that
 * record their command line. `../results/masks.ts` hides the texts in what the user's code prints.
 */
import { isPublicOption, isWithheld, WITHHELD, withholdText } from '@shardnet/load-generator/schema'
import type { RunDocuments } from '@shardnet/operator/api'
import { formatFlagProblem } from '../process/input-error.ts'
import { addMasks, listMaskedParts, maskText } from '../results/masks.ts'
import { type Field, parseSettings } from './fields.ts'

const PRIVATE =
  /^(?:program\.(?:setup|start|check)$|program\.(?:upgrades\[\d+\]\.)?env\.|podMetadata\.annotations\.)/
const OPTION = 'workload.options.'

/** The private texts of some documents, by the paths that `--set` takes. */
export type PrivateTexts = ReadonlyMap<string, string>

type Replace = (text: string, path: string) => string

/** Copies the value at a path below `spec`, and replaces each private text in it. */
function replaceTexts<Value>(value: Value, replace: Replace, keys: Field['keys'] = []): Value {
  const enter = (child: unknown, key: string | number) =>
    replaceTexts(child, replace, [...keys, key])
  if (Array.isArray(value)) return value.map(enter) as Value
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(
      Object.entries(value).map(([key, child]) => [key, enter(child, key)]),
    ) as Value
  if (typeof value !== 'string' || value === '') return value
  const path = keys
    .map((key) => (typeof key === 'number' ? `[${key}]` : `.${key}`))
    .join('')
    .slice(1)
  const isPrivate = path.startsWith(OPTION) ? !isPublicOption(value) : PRIVATE.test(path)
  return isPrivate ? (replace(value, path) as Value) : value
}

function replaceInDocuments({ testnet, loadTest }: RunDocuments, replace: Replace): RunDocuments {
  return {
    testnet: { ...testnet, spec: replaceTexts(testnet.spec, replace) },
    loadTest: { ...loadTest, spec: replaceTexts(loadTest.spec, replace) },
  }
}

/** Lists the private texts of documents. */
export function listPrivateTexts(documents: readonly { readonly spec: unknown }[]): PrivateTexts {
  const texts = new Map<string, string>()
  for (const { spec } of documents)
    replaceTexts(spec, (text, path) => texts.getOrInsert(path, text))
  return texts
}

/** Has the private texts of documents masked in all logs, results and errors of this command. */
export function notePrivateTexts(documents: readonly ({ readonly spec: unknown } | null)[]): void {
  addMasks(listPrivateTexts(documents.filter((each) => each !== null)))
}

/** Replaces the private texts by placeholders. Only those that a manifest has get a digest. */
export function withholdTexts(documents: RunDocuments, ofManifest: PrivateTexts): RunDocuments {
  return replaceInDocuments(documents, (text, path) =>
    ofManifest.get(path) === text ? withholdText(text) : WITHHELD,
  )
}

/** Replaces each placeholder by the manifest's text, if that is the one which it stands for. */
export function restoreTexts(documents: RunDocuments, ofManifest: PrivateTexts): RunDocuments {
  return replaceInDocuments(documents, (text, path) => {
    const present = ofManifest.get(path)
    return present !== undefined && withholdText(present) === text ? present : text
  })
}

/**
 * Returns an error line for each placeholder that is left in documents.
 * @param manifest the file from which the repeated run had its texts.
 */
export function checkNothingWithheld(
  documents: readonly { readonly spec: unknown }[],
  manifest?: string,
): readonly string[] {
  return [...listPrivateTexts(documents)].flatMap(([path, text]) => {
    if (!isWithheld(text)) return []
    const flag = `--set ${path}=TEXT or =@FILE`
    const got =
      text === WITHHELD || manifest === undefined
        ? `none, since a run's folder does not store it. Add ${flag}`
        : `no ${manifest} that has it. Type the command where that file is as it was, or add ${flag}`
    return formatFlagProblem(`spec.${path}`, 'the text that the run had', got)
  })
}

/** Whether `PATH=VALUE` has a private text that passes a test, or cannot be read. */
function hasPrivateText(argument: string, counts: (text: string) => boolean): boolean {
  // A value that begins with @ only names a file.
  if (/^[^=]*=@/.test(argument)) return false
  const [setting] = parseSettings([argument], ['Testnet', 'LoadTest'], [])
  let isFound = setting === undefined
  replaceTexts(setting?.value, (text) => ((isFound ||= counts(text)), text), setting?.field.keys)
  return isFound
}

/** Whether a field's value may not name a point of a sweep, since a log would have it masked. */
export function isMaskedValue(path: string, value: string): boolean {
  return hasPrivateText(`${path}=${value}`, (text) => listMaskedParts(text).length > 0)
}

/** Replaces the value of each `--set` of a command line that has a private text. */
export function withholdSettings(words: readonly string[], set: readonly string[] = []): string[] {
  return words.map((word) => {
    const argument = word.replace(/^--set=/, '')
    const isPrivate = set.includes(argument) && hasPrivateText(argument, () => true)
    return isPrivate ? word.replace(/^((?:--set=)?[^=]*=).*/s, `$1${WITHHELD}`) : word
  })
}

/**
 * Masks the private texts in an error, and cuts what was given off each line about variables,
 * options or annotations, which may have been refused before they were noted.
 */
export function withholdQuotes(error: string): string {
  return maskText(error).replaceAll(
    /(\b(?:env|upgrades|options|annotations)\b\S*: expected .*?), got .*/g,
    `$1, got ${WITHHELD}`,
  )
}
