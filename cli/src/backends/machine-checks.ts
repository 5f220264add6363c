import { ConfigError } from '@shardnet/node/config'
import { KERNEL_VARIABLE, activeSignatureKernel } from '@shardnet/node/signatures'
import { findMissingNamespaceSupport } from '@shardnet/operator/program'
import { execFileSync } from 'node:child_process'
import { mkdirSync, statfsSync } from 'node:fs'
import { createServer } from 'node:net'
import { availableParallelism, freemem, totalmem } from 'node:os'
import { formatCommand } from '../process/command-text.ts'
import { isInstalled, resolveLocalPaths } from '../process/place.ts'
import { formatByteSize } from '../view/format.ts'

/** One finding of `shardnet doctor`. */
export interface Check {
  readonly name: string
  /**
   * The rating of one finding of `shardnet doctor`. With `poor` a testnet runs, but with a
   * drawback.
   */
  readonly verdict: 'good' | 'poor' | 'bad'
  readonly found: string
  /** Advice on fixing a problem that `shardnet doctor` has found. */
  readonly advice: string
}

/**
 * Checks that this machine has everything that a local testnet needs. Its only side effect is to
 * create the folder of testnets.
 */
export async function checkMachine(): Promise<readonly Check[]> {
  return [
    checkNodeVersion(),
    checkProcessors(),
    checkMemory(),
    checkOpenFilesLimit(),
    checkDiskSpace(),
    checkFileSystem(),
    await checkLoopback(),
    checkNamespaces(),
    checkSignatureKernel(),
    await checkModuleLoads('signatures (BLS)', '@chainsafe/blst'),
    await checkModuleLoads('embedded store', 'classic-level'),
  ]
}

/** The launcher has already refused a Node that is too old. */
function checkNodeVersion(): Check {
  return { name: 'Node.js', verdict: 'good', found: process.versions.node, advice: '' }
}

function checkNamespaces(): Check {
  const remedy = findMissingNamespaceSupport()
  const advice = `network faults, regions and twins of spec.program need ${remedy}`
  const [verdict, found] = remedy === null ? (['good', 'yes'] as const) : (['poor', 'no'] as const)
  return { name: 'namespaces', verdict, found, advice }
}

function checkProcessors(): Check {
  const count = availableParallelism()
  const advice = 'the default testnet needs 2 or more processors; expect higher latencies'
  return { name: 'processors', verdict: count >= 2 ? 'good' : 'poor', found: String(count), advice }
}

const MEMORY_BYTES_MIN = 2e9
const VALIDATOR_BYTES = 150e6

function checkMemory(): Check {
  const room = `room for about ${Math.floor(freemem() / VALIDATOR_BYTES)} more validators`
  const found = `${formatByteSize(freemem())} free of ${formatByteSize(totalmem())}: ${room}`
  const advice = `a validator takes about ${formatByteSize(VALIDATOR_BYTES)}, and a resharding runs the old and the new ones at once: start fewer, with --shards 1`
  return {
    name: 'memory',
    verdict: totalmem() >= MEMORY_BYTES_MIN ? 'good' : 'poor',
    found,
    advice,
  }
}

const FILES_MIN = 1_024

function checkOpenFilesLimit(): Check {
  const name = 'open files'
  try {
    const text = execFileSync('sh', ['-c', 'ulimit -n'], { encoding: 'utf8' }).trim()
    const isEnough = text === 'unlimited' || Number(text) >= FILES_MIN
    return {
      name,
      verdict: isEnough ? 'good' : 'poor',
      found: text,
      advice: `raise it: ulimit -n ${4 * FILES_MIN}`,
    }
  } catch {
    return {
      name,
      verdict: 'poor',
      found: 'unknown',
      advice: 'the limit cannot be read, because sh did not run',
    }
  }
}

const DISK_BYTES_MIN = 2e9

function checkDiskSpace(): Check {
  const { home } = resolveLocalPaths()
  mkdirSync(home, { recursive: true })
  const { bavail, bsize } = statfsSync(home)
  const free = bavail * bsize
  const advice = `free disk space: testnets (${formatCommand(['ls'])}) and reports (${formatCommand(['report', 'ls'])}) take some`
  return {
    name: 'disk',
    verdict: free >= DISK_BYTES_MIN ? 'good' : 'bad',
    found: `${formatByteSize(free)} free`,
    advice,
  }
}

const MEMORY_FILE_SYSTEMS = new Map([
  [0x01021994, 'tmpfs'],
  [0x858458f6, 'ramfs'],
])

function checkFileSystem(): Check {
  const found = MEMORY_FILE_SYSTEMS.get(statfsSync(resolveLocalPaths().home).type)
  const advice =
    'data in memory is lost at a reboot, and makes writes look too fast: set SHARDNET_HOME to a folder on a disk'
  return {
    name: 'file system',
    verdict: found === undefined ? 'good' : 'poor',
    found: found ?? 'a disk',
    advice,
  }
}

function checkLoopback(): Promise<Check> {
  const { promise, resolve } = Promise.withResolvers<Check>()
  const advice = 'allow programs to listen on 127.0.0.1'
  const server = createServer()
  server.once('error', (error) =>
    resolve({ name: 'loopback', verdict: 'bad', found: error.message, advice }),
  )
  server.listen(0, '127.0.0.1', () => {
    server.close(() => resolve({ name: 'loopback', verdict: 'good', found: 'can listen', advice }))
  })
  return promise
}

function checkSignatureKernel(): Check {
  const name = 'signatures (Ed25519)'
  try {
    const { name: found, passedOver } = activeSignatureKernel()
    const reason = passedOver['native-portable']
    if (reason === undefined) return { name, verdict: 'good', found, advice: '' }
    return {
      name,
      verdict: 'poor',
      found,
      advice: `the faster native build cannot be used: ${reason}`,
    }
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    return { name, verdict: 'bad', found: error.message, advice: `unset ${KERNEL_VARIABLE}` }
  }
}

async function checkModuleLoads(name: string, specifier: string): Promise<Check> {
  const advice = isInstalled
    ? 'install shardnet again, with its optional dependencies'
    : 'remove node_modules and run npm start again'
  try {
    await import(import.meta.resolve(specifier))
    return { name, verdict: 'good', found: 'loads', advice }
  } catch (error) {
    return {
      name,
      verdict: 'bad',
      found: error instanceof Error ? error.message : String(error),
      advice,
    }
  }
}
