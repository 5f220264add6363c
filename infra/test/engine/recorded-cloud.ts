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
import { main, type Provider } from '@pulumi/pulumi/provider/index.js'
import { answerCall, outputsOf, placeOfUrn, type RealCluster } from '../recorded-outputs.ts'
import { endWithEngine } from './orphan.ts'
import { diffInputs, isSameResource, nameOf, withMachines } from './provider-rules.ts'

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

/** A file of this name kills the engine once a resource exists, before it has learnt of that. */
async function killIfPlanned(urn: string): Promise<void> {
  const file = join(folder, 'kill-once.json')
  if (!existsSync(file) || jsonOf(file) !== placeOfUrn(urn)) return
  rmSync(file)
  process.kill(process.ppid, 'SIGKILL')
  await new Promise(() => undefined)
}

const typeOf = (urn: string): string => placeOfUrn(urn).split('::')[0] ?? ''

/** The engine sends a secret as an object with its `value`. */
const reveal = (given: unknown): string => String(Object(given).value ?? given)

function runCommand(verb: 'create' | 'delete', inputs: Properties): void {
  const script = inputs[verb]
  if (name !== 'command' || typeof script !== 'string') return
  const given = Object.entries(Object(inputs['environment'])).map(([key, each]) => [
    key,
    reveal(each),
  ])
  const env = { ...process.env, ...Object.fromEntries(given) }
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
  diff: async (_id, urn, olds, news: Properties) =>
    diffInputs(typeOf(urn), inputsOf(urn) ?? olds, news),
  create: async (urn, inputs: Properties) => {
    failIfPlanned('create', urn)
    const type = typeOf(urn)
    const wanted = nameOf(type, inputs)
    if (
      /Cluster$|Group$|Pool$/.test(type) &&
      wanted &&
      wanted === nameOf(type, inputsOf(urn) ?? {})
    )
      throw new Error(`${placeOfUrn(urn)} already exists`)
    runCommand('create', inputs)
    const { id, state } = keep(urn, withMachines(type, null, inputs))
    note('create', urn)
    await killIfPlanned(urn)
    return { id, outs: state }
  },
  read: async (id, urn, props) =>
    inputsOf(urn) === null ? { id: '', props: {} } : { id, props: props ?? {} },
  update: async (_id, urn, _olds, news: Properties) => {
    note('update', urn)
    return { outs: keep(urn, withMachines(typeOf(urn), inputsOf(urn), news)).state }
  },
  delete: async (_id, urn, props: Properties) => {
    failIfPlanned('delete', urn)
    runCommand('delete', props)
    removePoolsOf(urn)
    // The file may be of the resource that has replaced this one, or a timer may have deleted it.
    const now = inputsOf(urn)
    if (now !== null && isSameResource(typeOf(urn), now, props)) rmSync(fileOf(urn))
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
  const file = join(folder, 'clusters.json')
  return existsSync(file) ? jsonOf(file) : {}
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

endWithEngine()
process.title = `recorded ${name}`
await main(cloud, process.argv.slice(5))
