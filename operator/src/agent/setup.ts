import { generateFunderKey } from '@shardnet/load-generator/chain'
import { encodeResultLines } from '@shardnet/load-generator/pod'
import { findChainKind } from '@shardnet/load-generator/schema'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { sealFolder } from './archive.ts'
import { buildScriptError, runOneScript } from './one-script.ts'
import { buildScript, loadKey, loadMasks, type Place, resolveDataPaths } from './place.ts'

/**
 * Runs a program's setup, and prints its output and then the sealed files, which the hub reads from
 * the pod's log.
 * @throws {AgentError} if the script fails, or its files are too large.
 */
export async function runSetup(place: Place, print: (line: string) => void): Promise<void> {
  const { files, net, funder, setup } = resolveDataPaths(place)
  const { kind, script, env } = place.config.program
  mkdirSync(net, { recursive: true })
  if (findChainKind(kind).isFunded) writeFileSync(funder, JSON.stringify(await generateFunderKey()))
  const ended = await runOneScript('setup', buildScript(place, script, join(place.data, 'log')))
  // The indent keeps the script's lines apart from those of the result.
  for (const line of ended.log.trimEnd().split('\n')) print(`  ${line}`)
  if (ended.end !== 0) throw buildScriptError('setup', ended, loadMasks(place))
  writeFileSync(setup, JSON.stringify({ setup: script, env }))
  const sealed = sealFolder(files, loadKey(place))
  for (const line of encodeResultLines(JSON.stringify(sealed.toBase64()))) print(line)
}
