import type { SafetyCheck } from '@shardnet/load-generator'
import type { AuditInput } from '@shardnet/audit'
import type { TestnetStatus } from '@shardnet/operator/local'
import { must } from '@shardnet/protocol/primitives'
import { existsSync } from 'node:fs'
import { upNetworkOf } from './load-network.ts'

/**
 * Runs the audit over the files of all validators, which must have stopped: of the generation that
 * serves, those that had its ledger before, and its successor.
 * @throws ConfigError when genesis or account table cannot be used.
 */
export function checkSafety(status: TestnetStatus): Promise<SafetyCheck> {
  return checkFiles(auditInputOf(status))
}

/** The history of a testnet's ledger, for the audit. */
function auditInputOf(status: TestnetStatus): AuditInput {
  const { network: serving, accountsFile } = upNetworkOf(status)
  const firstOf = ({ generation, predecessor }: NonNullable<TestnetStatus['network']>): number => {
    const before = status.generations.find(
      ({ network }) => network.generation === predecessor?.generation,
    )
    return before === undefined ? generation : firstOf(before.network)
  }
  const history = status.generations
    .filter(({ network }) => firstOf(network) === firstOf(serving))
    .map(({ network, genesisFile, validators }) => {
      const { generation } = network
      const hasServed = generation <= serving.generation
      // A successor's validator that was never started has no folder.
      const started = validators.filter((each) => hasServed || existsSync(each.dataDirectory))
      return { generation, genesisFile, validators: started, hasServed }
    })
  const newest = must(history.at(-1), 'the generation that serves is among them')
  return { ...newest, accountsFile, predecessors: history.slice(0, -1) }
}

/**
 * The same for files that lie anywhere.
 * @throws ConfigError when genesis or account table cannot be used.
 */
export async function checkFiles(files: AuditInput): Promise<SafetyCheck> {
  const { auditTestnet, describeFinding, factsOf } = await import('@shardnet/audit')
  const report = await auditTestnet(files)
  return {
    kind: report.ok ? 'passed' : 'failed',
    findings: report.findings.map(describeFinding),
    facts: factsOf(report),
  }
}
