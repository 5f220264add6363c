/**
 * Writes and reads the part of a report's folder by which `shardnet start FOLDER` repeats its run:
 * the documents in `rerun.yaml`, and in `rerun/` copies of the small files that they name.
 * `private-texts.ts` says which texts the documents leave out.
 */
import type { LoadResult } from '@shardnet/load-generator'
import { isPlacementFile, WITHHELD } from '@shardnet/load-generator/schema'
import {
  DocumentError,
  type FindKeptTestnet,
  kubectlTags,
  parseDocuments,
  parseRunDocuments,
  type RunDocuments,
} from '@shardnet/operator/api'
import { listPrivateTexts, type PrivateTexts } from '@shardnet/operator/logs'
import { readFileSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { stringify } from 'yaml'
import { formatFlagProblem, InputError } from '../process/input-error.ts'
import { locateInputFile, resolveUserPath } from '../process/place.ts'
import {
  addHead,
  checkOverwritesUserFiles,
  isRerunManifest,
  nameRerunCopy,
  replaceFile,
  requireReplaceableFiles,
  RERUN,
} from '../results/report-files.ts'
import { planRerun } from '../results/rerun-plan.ts'
import { readLoadInput } from './load-input.ts'
import { checkNothingWithheld, restoreTexts, withholdTexts } from './private-texts.ts'
import { readFileArgument } from './typed-file.ts'

/** The annotation that says how the validators ran: `simulated`, `dense` or `processes`. */
const RAN_AS = 'shardnet.dev/ran-as'
/** The annotation that names the manifest from which the run had its private texts. */
const TEXTS_FROM = 'shardnet.dev/texts-from'
/** The most bytes of copies that a folder gets. */
const COPIES_BYTES_MAX = 16 * 2 ** 20

/** Renames each file that the workload names. */
function renameFiles(
  { testnet, loadTest }: RunDocuments,
  mapName: (name: string) => string,
): RunDocuments {
  const { workload, workloadConfigMap } = loadTest.spec
  if (workloadConfigMap !== undefined) return { testnet, loadTest }
  const { file, files, accountPlacement } = workload
  const names = {
    ...(file && { file: mapName(file) }),
    ...(files && { files: files.map(mapName) }),
    ...(isPlacementFile(accountPlacement) && { accountPlacement: mapName(accountPlacement) }),
  }
  const spec = { ...loadTest.spec, workload: { ...workload, ...names } }
  return { testnet, loadTest: { ...loadTest, spec } }
}

/** The documents of a run that is about to begin. */
export interface RerunSource extends RunDocuments {
  /** The manifest that they come from, as the user has typed it. */
  readonly file?: string | undefined
  /** Sentences on what a repetition will lack. */
  readonly notes?: readonly string[]
}

/**
 * Reads the files of a run now, since they may change while it lasts. Returns the function that
 * writes them and the documents into `folder` when the run has its result.
 * @throws {InputError} if a file of the user's is in the way.
 */
export function prepareRerun(folder: string, source: RerunSource): (result: LoadResult) => void {
  const { loadTest, file } = source
  const manifest = join(folder, RERUN.manifest)
  requireReplaceableFiles([manifest])
  const withheld = withholdTexts(source, readPrivateTexts(file))
  const texts = [...listPrivateTexts([withheld.testnet, withheld.loadTest])]
  const from = texts.some(([, text]) => text !== WITHHELD) ? file : undefined
  const notes = [
    ...(source.notes ?? []),
    ...(from ? [`Type it where ${from} is as it was, since it takes texts from that file.`] : []),
    ...texts.flatMap(([path, text]) => (text === WITHHELD ? `Add --set ${path}=TEXT.` : [])),
  ]
  const { workloadConfigMap: configMap, workload } = loadTest.spec
  if (configMap !== undefined) notes.push(`It needs --cluster, and the ConfigMap ${configMap}.`)
  const copies = new Map<string, Uint8Array>()
  let roomBytes = COPIES_BYTES_MAX
  const documents = renameFiles(withheld, (name) => {
    const path = resolveUserPath(name)
    // The text of a profile has the artefacts that it imports.
    const text = name === workload.file ? readLoadInput(loadTest).workload.module?.text : undefined
    const bytes = text === undefined ? readSmallFile(path, roomBytes) : Buffer.from(text)
    if (bytes === null) {
      notes.push(`It needs ${name}, which is too large to be copied, or is no plain file.`)
      return name
    }
    roomBytes -= bytes.length
    const copy = join(RERUN.copies, nameRerunCopy(basename(path), bytes))
    copies.set(copy, bytes)
    return copy
  })
  return (result) => {
    for (const [name, bytes] of copies) replaceFile(join(folder, name), bytes)
    const text = renderManifest({ ...documents, file: from, notes }, result)
    // The user may have edited it during the run, which must not cost the run its report.
    if (checkOverwritesUserFiles([manifest]).length === 0) replaceFile(manifest, text)
  }
}

/** Reads the private texts of a manifest; none of one that is missing, invalid or a pipe. */
function readPrivateTexts(file: string | undefined): PrivateTexts {
  if (file === undefined || !isPlainFile(file)) return new Map()
  try {
    return listPrivateTexts(parseDocuments(readFileArgument(file), file).map((of) => of.document))
  } catch (error) {
    if (error instanceof DocumentError || error instanceof InputError) return new Map()
    throw error
  }
}

function isPlainFile(file: string): boolean {
  return (
    file !== '-' && statSync(locateInputFile(file), { throwIfNoEntry: false })?.isFile() === true
  )
}

function readSmallFile(path: string, bytesMax: number): Uint8Array | null {
  const stat = statSync(path, { throwIfNoEntry: false })
  return stat?.isFile() && stat.size <= bytesMax ? readFileSync(path) : null
}

function renderManifest(source: RerunSource, result: LoadResult): string {
  const { testnet, loadTest, notes } = planRerun(source, result)
  const ranAs = result.simulated ? 'simulated' : result.configuration.mode
  const annotations = {
    ...(ranAs && !testnet.spec.program && { [RAN_AS]: ranAs }),
    ...(source.file && { [TEXTS_FROM]: source.file }),
  }
  const texts = [{ ...testnet, metadata: { ...testnet.metadata, annotations } }, loadTest].map(
    (each) => stringify(each, { compat: kubectlTags, lineWidth: 0, aliasDuplicateObjects: false }),
  )
  const comments = [...(source.notes ?? []), ...notes].map(
    (note) => `# ${note.replaceAll(/\s+/g, ' ')}\n`,
  )
  return addHead(RERUN.head, `${comments.join('')}${texts.join('---\n')}`)
}

/**
 * Finds the manifest that repeats a run, if FILE is that or its folder; else null.
 * @throws {InputError} for a folder without one.
 */
export function findRerunManifest(file: string | undefined): string | null {
  if (!file || file === '-') return null
  const path = resolveUserPath(file)
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true
  const manifest = isFolder ? join(path, RERUN.manifest) : path
  if (isRerunManifest(manifest)) return manifest
  if (!isFolder) return null
  const expected = `a readable file, or the folder of a run with its ${RERUN.manifest}`
  throw new InputError([formatFlagProblem('FILE', expected, JSON.stringify(file))])
}

/**
 * Reads a `rerun.yaml`. Its documents name its copies wherever the command is typed, and have the
 * texts that the run's manifest still has.
 * @throws {DocumentError} with all problems.
 */
export function readRerunDocuments(manifest: string, findKept?: FindKeptTestnet): RunDocuments {
  const documents = parseRunDocuments(readFileArgument(manifest), manifest, findKept)
  const texts = readPrivateTexts(documents.testnet.metadata.annotations?.[TEXTS_FROM])
  return renameFiles(restoreTexts(documents, texts), (name) =>
    dirname(name) === RERUN.copies ? join(dirname(manifest), name) : name,
  )
}

/** Returns an error line for each text that neither the run's manifest nor a flag has given. */
export function checkRerunTexts({ testnet, loadTest }: RunDocuments): readonly string[] {
  return checkNothingWithheld([testnet, loadTest], testnet.metadata.annotations?.[TEXTS_FROM])
}

/** Reads the annotations of the Testnet in a run's folder; null for another FILE. */
function readRerunAnnotations(file: string | undefined) {
  const manifest = findRerunManifest(file)
  if (manifest === null) return null
  return parseRunDocuments(readFileArgument(manifest), manifest).testnet.metadata.annotations ?? {}
}

/**
 * Finds the manifest that has the scripts of FILE: itself, or for a run's folder that of the run,
 * if it is here.
 */
export function findSourceManifest(file: string | undefined): string | undefined {
  const annotations = readRerunAnnotations(file)
  if (annotations === null) return file
  const source = annotations[TEXTS_FROM]
  return source !== undefined && isPlainFile(source) ? source : undefined
}

/** The flags that make a run like the one whose folder FILE is; none for another FILE. */
export function readRerunFlags(file: string | undefined) {
  const ranAs = readRerunAnnotations(file)?.[RAN_AS]
  return ranAs === 'simulated' ? { simulate: true } : ranAs ? { mode: ranAs } : {}
}
