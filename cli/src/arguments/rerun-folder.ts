/**
 * Writes and reads the part of a report's folder by which `shardnet start FOLDER` repeats its run:
 * the documents in `rerun.yaml`, and in `rerun/` copies of the small files that they name.
 */
import type { LoadResult } from '@shardnet/load-generator'
import { findChainKind, isPlacementFile } from '@shardnet/load-generator/schema'
import { kubectlTags, parseRunDocuments, type RunDocuments } from '@shardnet/operator/api'
import { readFileSync, statSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { stringify } from 'yaml'
import { formatFlagProblem, InputError } from '../process/input-error.ts'
import { resolveUserPath } from '../process/place.ts'
import {
  isReportFile,
  nameRerunCopy,
  replaceFile,
  requireReplaceableFiles,
  RERUN,
} from '../results/report-files.ts'
import { planRerun } from '../results/rerun-plan.ts'
import { readLoadInput } from './load-input.ts'

/** The annotation that says how the validators ran: `simulated`, `dense` or `processes`. */
const RAN_AS = 'shardnet.dev/ran-as'
/** The most bytes of copies that a folder gets. */
const COPIES_BYTES_MAX = 16 * 2 ** 20

/** Renames each file that the documents name. `isOfProgram` is set for a program's driver. */
function renameFiles(
  { testnet, loadTest }: RunDocuments,
  mapName: (name: string, isOfProgram: boolean) => string,
): RunDocuments {
  const { program } = testnet.spec
  const { workload, workloadConfigMap } = loadTest.spec
  if (workloadConfigMap !== undefined) return { testnet, loadTest }
  const { file, files, accountPlacement } = workload
  const names = {
    ...(file && { file: mapName(file, false) }),
    ...(files && { files: files.map((name) => mapName(name, false)) }),
    ...(isPlacementFile(accountPlacement) && {
      accountPlacement: mapName(accountPlacement, false),
    }),
  }
  const hasDriver = program !== undefined && findChainKind(program.chain.kind).isDriver
  const driven = hasDriver && {
    program: { ...program, chain: { ...program.chain, kind: mapName(program.chain.kind, true) } },
  }
  return {
    testnet: { ...testnet, spec: { ...testnet.spec, ...driven } },
    loadTest: { ...loadTest, spec: { ...loadTest.spec, workload: { ...workload, ...names } } },
  }
}

/** The documents of a run that is about to begin. */
export interface RerunSource extends RunDocuments {
  /** The folder in which a program's driver is. */
  readonly manifestFolder?: string | undefined
  /** Sentences on what a repetition will lack. */
  readonly notes?: readonly string[]
}

/**
 * Reads the files of a run now, since they may change while it lasts. Returns the function that
 * writes them and the documents into `folder` when the run has its result.
 * @throws {InputError} if a file of the user's is in the way.
 */
export function prepareRerun(folder: string, source: RerunSource): (result: LoadResult) => void {
  const { loadTest, manifestFolder = resolveUserPath('.') } = source
  const manifest = join(folder, RERUN.manifest)
  requireReplaceableFiles([manifest])
  const notes = [...(source.notes ?? [])]
  const { workloadConfigMap: configMap, workload } = loadTest.spec
  if (configMap !== undefined) notes.push(`It needs --cluster, and the ConfigMap ${configMap}.`)
  const copies = new Map<string, Uint8Array>()
  let roomBytes = COPIES_BYTES_MAX
  const documents = renameFiles(source, (name, isOfProgram) => {
    const path = isOfProgram ? resolve(manifestFolder, name) : resolveUserPath(name)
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
    replaceFile(manifest, renderManifest(documents, notes, result))
  }
}

function readSmallFile(path: string, bytesMax: number): Uint8Array | null {
  const stat = statSync(path, { throwIfNoEntry: false })
  return stat?.isFile() && stat.size <= bytesMax ? readFileSync(path) : null
}

function renderManifest(given: RunDocuments, known: readonly string[], result: LoadResult): string {
  const { testnet, loadTest, notes } = planRerun(given, result)
  const ranAs = result.simulated ? 'simulated' : result.configuration.mode
  const annotations = ranAs && !testnet.spec.program ? { [RAN_AS]: ranAs } : undefined
  const texts = [{ ...testnet, metadata: { ...testnet.metadata, annotations } }, loadTest].map(
    (each) => stringify(each, { compat: kubectlTags, lineWidth: 0, aliasDuplicateObjects: false }),
  )
  const comments = [...known, ...notes].map((note) => `# ${note.replaceAll(/\s+/g, ' ')}\n`)
  return `${RERUN.head}\n${comments.join('')}${texts.join('---\n')}`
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
  if (basename(manifest) === RERUN.manifest && isReportFile(manifest)) return manifest
  if (!isFolder) return null
  const expected = `a readable file, or the folder of a run with its ${RERUN.manifest}`
  throw new InputError([formatFlagProblem('FILE', expected, JSON.stringify(file))])
}

/** Makes the documents of a `rerun.yaml` name its copies wherever the command is typed. */
export function locateRerunCopies(documents: RunDocuments, manifest: string): RunDocuments {
  return renameFiles(documents, (name) =>
    dirname(name) === RERUN.copies ? join(dirname(manifest), name) : name,
  )
}

/** The flags that make a run like the one whose folder FILE is; none for another FILE. */
export function readRerunFlags(file: string | undefined) {
  const manifest = findRerunManifest(file)
  if (manifest === null) return {}
  const { testnet } = parseRunDocuments(readFileSync(manifest, 'utf8'), manifest)
  const ranAs = testnet.metadata.annotations?.[RAN_AS]
  return ranAs === 'simulated' ? { simulate: true } : ranAs ? { mode: ranAs } : {}
}
