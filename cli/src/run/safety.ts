import type { SafetyCheck } from '@shardnet/load-generator'
import type { AuditInput } from '@shardnet/audit'
import type { TestnetStatus } from '@shardnet/operator/local'
import { upNetworkOf } from './load-network.ts'

/**
 * Runs the audit over the files of all validators, which must have stopped.
 * @throws ConfigError when genesis or account table cannot be used.
 */
export async function checkSafety(status: TestnetStatus): Promise<SafetyCheck> {
  const { genesisFile, accountsFile } = upNetworkOf(status)
  const validators = status.validators.map(({ shard, validator, dataDirectory }) => ({
    shard,
    validator,
    dataDirectory,
  }))
  return checkFiles({ genesisFile, accountsFile, validators })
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
