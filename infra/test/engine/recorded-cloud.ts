// Test equipment: stands in for Pulumi's providers of AWS, Google Cloud and Azure under the real
// engine. Resources exist in files, with recorded outputs of the real shape; what the engine asked
// for is written down in order. It also stands in for the provider of commands, and runs them.
import { execFileSync } from 'node:child_process'
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { main, type Provider } from '@pulumi/pulumi/provider/index.js'
import { answerCall, outputsOf, placeOfUrn, type RealCluster } from '../recorded-outputs.ts'

type Properties = Record<string, unknown>

const [name = '', version = '', folder = ''] = process.argv.slice(2)
const resources = join(folder, 'resources')
mkdirSync(resources, { recursive: true })

function note(verb: 'create' | 'update' | 'delete', urn: string): void {
  appendFileSync(join(folder, 'calls'), `${JSON.stringify({ verb, place: placeOfUrn(urn) })}\n`)
}

/** A file of this name makes one call fail, once. */
function failIfPlanned(verb: 'create' | 'delete', urn: string): void {
  const file = join(folder, 'fail-once.json')
  if (!existsSync(file)) return
  const planned: { readonly verb: string; readonly place: string } = jsonOf(file)
  if (planned.verb !== verb || planned.place !== placeOfUrn(urn)) return
  rmSync(file)
  throw new Error(`${planned.place}: the cloud is out of order`)
}

/** Inputs that no provider changes in place. */
const REPLACING: ReadonlySet<string> = new Set(['name', 'nodeGroupName', 'triggers'])

function runCommand(verb: 'create' | 'delete', inputs: Properties): void {
  const script = inputs[verb]
  if (name !== 'command' || typeof script !== 'string') return
  const env = { ...process.env, ...(inputs['environment'] as NodeJS.ProcessEnv) }
  execFileSync('/bin/sh', ['-c', script], { env })
}

/** AKS takes its pools with it. */
function removePoolsOf(urn: string): void {
  const [type, cluster] = placeOfUrn(urn).split('::')
  if (type !== 'azure-native:containerservice:ManagedCluster') return
  const start = encodeURIComponent(`azure-native:containerservice:AgentPool::${cluster}-`)
  for (const file of readdirSync(resources))
    if (file.startsWith(start)) rmSync(join(resources, file))
}

const cloud: Provider = {
  version,
  check: async (_urn, _olds, inputs) => ({ inputs }),
  diff: async (_id, urn, olds, news: Properties) => {
    const before = inputsOf(urn) ?? olds
    const changed = Object.keys(news).filter((key) => !isDeepStrictEqual(before[key], news[key]))
    return { changes: changed.length > 0, replaces: changed.filter((key) => REPLACING.has(key)) }
  },
  create: async (urn, inputs: Properties) => {
    failIfPlanned('create', urn)
    runCommand('create', inputs)
    const { id, state } = keep(urn, inputs)
    note('create', urn)
    return { id, outs: state }
  },
  read: async (id, urn, props) =>
    inputsOf(urn) === null ? { id: '', props: {} } : { id, props: props ?? {} },
  update: async (_id, urn, _olds, news: Properties) => {
    note('update', urn)
    return { outs: keep(urn, news).state }
  },
  delete: async (_id, urn, props: Properties) => {
    failIfPlanned('delete', urn)
    runCommand('delete', props)
    removePoolsOf(urn)
    // The file may be of the resource that has replaced this one, or a timer may have deleted it.
    const now = inputsOf(urn)
    const isSame = (key: string) =>
      now?.[key] === undefined || isDeepStrictEqual(now[key], props[key])
    if (now !== null && [...REPLACING].every(isSame)) rmSync(fileOf(urn))
    note('delete', urn)
  },
  invoke: async (token, inputs: Properties) => ({ outputs: answerCall(token, inputs, clusters()) }),
}

function keep(urn: string, inputs: Properties): { id: string; state: Properties } {
  const [type = '', name = ''] = placeOfUrn(urn).split('::')
  // A suite reads these files while the engine runs, and must not find half of one.
  const half = join(folder, `half-${process.pid}`)
  writeFileSync(half, JSON.stringify(inputs))
  renameSync(half, fileOf(urn))
  return outputsOf(type, name, inputs, clusters())
}

/** API servers that stand in for those of the clouds, by the name of the cluster. */
function clusters(): Readonly<Record<string, RealCluster>> {
  return jsonOf(join(folder, 'clusters.json'))
}

function inputsOf(urn: string): Properties | null {
  return existsSync(fileOf(urn)) ? jsonOf(fileOf(urn)) : null
}

function fileOf(urn: string): string {
  return join(resources, `${encodeURIComponent(placeOfUrn(urn))}.json`)
}

function jsonOf(file: string) {
  return JSON.parse(readFileSync(file, 'utf8'))
}

process.title = `recorded ${name}`
await main(cloud, process.argv.slice(5))
