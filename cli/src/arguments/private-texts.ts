/**
 * Keeps the texts that may hold a secret (`operator/src/logs/private-texts.ts`) out of a run's
 * folder. A repetition takes each from the manifest that the run had it from, if its digest still
 * matches, and asks for the others. `rerun-folder.ts` calls this, and so do the commands that
 * record their command line.
 */
import { isWithheld, WITHHELD, withholdText } from '@shardnet/load-generator/schema'
import type { RunDocuments } from '@shardnet/operator/api'
import {
  listMaskedParts,
  listPrivateTexts,
  Masks,
  type PrivateTexts,
  type ReplaceText,
  replaceTexts,
} from '@shardnet/operator/logs'
import { formatFlagProblem } from '../process/input-error.ts'
import { parseSettings } from './fields.ts'

/**
 * The masks of this command. It adds its documents as it reads them, and every log, result and
 * error passes through them on its way into a run's folder.
 */
export const commandMasks = new Masks()

function replaceInDocuments(
  { testnet, loadTest }: RunDocuments,
  replace: ReplaceText,
): RunDocuments {
  return {
    testnet: { ...testnet, spec: replaceTexts(testnet.spec, replace) },
    loadTest: { ...loadTest, spec: replaceTexts(loadTest.spec, replace) },
  }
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
  return commandMasks
    .maskText(error)
    .replaceAll(
      /(\b(?:env|upgrades|options|annotations)\b\S*: expected .*?), got .*/g,
      `$1, got ${WITHHELD}`,
    )
}
