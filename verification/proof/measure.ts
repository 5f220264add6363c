import { globSync } from 'node:fs'
import { Session } from 'node:inspector/promises'
import { join } from 'node:path'
import { auditTestnet, describeFinding } from '@shardnet/audit'
import { loadNodeSetup } from '@shardnet/node/config'

// Runs the safety check under a profiler: how many votes it read, and what the rules cost of it.

const files = globSync('shard-*/validator-*/node.json', { cwd: process.argv[2] ?? '.' })
const setups = files.map((file) => loadNodeSetup(join(process.argv[2] ?? '.', file)))
const validators = (await Promise.all(setups)).map(({ config }) => config)
const [first] = validators
if (first === undefined) {
  console.error(
    'usage: node verification/proof/measure.ts .shardnet/NAME/generation-G, of a stopped testnet',
  )
  process.exit(2)
}

const session = new Session()
session.connect()
await session.post('Profiler.enable')
await session.post('Profiler.start')
const { genesisFile, accountsFile } = first
const { checked, findings, ok } = await auditTestnet({ genesisFile, accountsFile, validators })
const { nodes } = (await session.post('Profiler.stop')).profile

const byId = new Map(nodes.map((node) => [node.id, node]))
function samplesBelow(id: number): number {
  const { hitCount = 0, children = [] } = byId.get(id) ?? {}
  return children.reduce((sum, child) => sum + samplesBelow(child), hitCount)
}
const samplesIn = (name: string): number =>
  nodes
    .filter(({ callFrame }) => callFrame.functionName === name)
    .reduce((sum, { id }) => sum + samplesBelow(id), 0)

for (const finding of findings) console.log(describeFinding(finding))
const [rules, busy] = [samplesIn('checkVoteRules'), samplesIn('(root)') - samplesIn('(idle)')]
console.log(`${checked.votes} votes in ${checked.folders} folders, ${findings.length} findings`)
console.log(`rules: ${rules} of ${busy} samples, ${((100 * rules) / busy).toFixed(1)} %`)
process.exitCode = ok ? 0 : 1
