import { auditTestnet, describeFinding, type GenerationFiles } from '@shardnet/audit'
import { ensureAccountTable, parseGenesis } from '@shardnet/node/config'
import { SignatureKernel } from '@shardnet/node/signatures'
import { offsetOf, transactionKind } from '@shardnet/protocol/wire'
import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { VOLUMES } from '../../cluster/real-nodes/volume-plan.ts'
import type { PodFixture } from '../pods/pod-fixture.ts'
import type { Block } from './compare.ts'

interface Volume {
  readonly metadata: { readonly name: string }
  readonly spec: {
    readonly claimRef: { readonly name: string }
    readonly local: { readonly path: string }
  }
}

/** Saves the genesis of a running generation of `demo`, and keeps its disks beyond its end. */
export async function keepGeneration(
  fixture: PodFixture,
  generation: number,
): Promise<GenerationFiles> {
  const genesisFile = join(fixture.folder, `genesis-${generation}.json`)
  const map = `configmap/demo-g${generation}-genesis-0`
  const packed = await fixture.kubectl('get', map, '--output=jsonpath={.binaryData.genesis}')
  await writeFile(genesisFile, gunzipSync(Buffer.from(packed, 'base64')))
  const claim = new RegExp(`-g${generation}-shard-(\\d+)-(\\d+)$`)
  const disks = (await fixture.cluster.api.list<Volume>(VOLUMES)).flatMap(({ metadata, spec }) => {
    const [, shard, validator] = claim.exec(spec.claimRef.name) ?? []
    const seat = { shard: Number(shard), validator: Number(validator) }
    return shard === undefined
      ? []
      : [{ ...seat, name: metadata.name, dataDirectory: join(spec.local.path, 'validator') }]
  })
  const patch = JSON.stringify({ spec: { persistentVolumeReclaimPolicy: 'Retain' } })
  await fixture.kubectl('patch', 'pv', ...disks.map(({ name }) => name), '--patch', patch)
  return { generation, genesisFile, validators: disks, hasServed: true }
}

/** Audits the disks of two generations whose validators have stopped, and returns their blocks. */
export async function auditedBlocks(
  folder: string,
  first: GenerationFiles,
  second: GenerationFiles,
): Promise<readonly Block[]> {
  const { seed, accounts } = parseGenesis(await readFile(first.genesisFile, 'utf8'))
  const plan = { seed, shards: accounts.shards, perShard: accounts.perShard }
  const table = await ensureAccountTable(join(folder, 'accounts'), plan, (seeds) =>
    SignatureKernel.load().derivePublicKeys(seeds),
  )
  const blocks: Block[] = []
  let committed = 0
  const report = await auditTestnet({
    ...second,
    predecessors: [first],
    accountsFile: table.file,
    onExecuted: ({ transaction, result }) => {
      // The owner's request for the resharding is no transaction of the load.
      if (result === 'OK' && transaction[offsetOf.kind] !== transactionKind.reshard) committed += 1
    },
    onBlock: ({ shard, height, timeMs, executed }, generation) => {
      blocks.push({ generation, shard, height, timeMs, executedHeight: executed.height, committed })
      committed = 0
    },
  })
  assert.deepEqual([...report.findings.map(describeFinding), ...report.gaps], [])
  return blocks
}
