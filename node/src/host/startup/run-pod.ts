import { existsSync } from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { pino } from 'pino'
import { loadNodeSetup } from '../../config/node-setup.ts'
import { resolveDataPaths } from '../storage/data-folders.ts'
import { activateValidators } from '../storage/activate.ts'
import { watchMountedFolders } from './follow-mounts.ts'
import { runValidatorProcess } from './run.ts'
import { parsePodOrdinal, parsePodConfig } from './pod-config.ts'
import { PodLog } from './pod-log.ts'
import { copyMountedGenesis, POD_PATHS, setUpPod } from './pod-setup.ts'

/** Opens the log on this pod's volume, and prints the lines of earlier processes. */
export function openPodLog(): PodLog {
  return new PodLog(join(POD_PATHS.data, 'validator.log'))
}

/**
 * Runs this pod's validator until `stopped` resolves. The pod's name gives the validator's index. A
 * disk without a log is activated only while the operator allows it, or with new keys.
 * @throws ConfigError if a mounted file is missing or wrong.
 */
export async function runPod(stopped: Promise<string>, die: (error: unknown) => void, log: PodLog) {
  const config = parsePodConfig(process.env['SHARDNET_POD'])
  const validator = parsePodOrdinal(hostname())
  const logger = pino({ base: { shard: config.shard, validator } }, log)
  const { configFile, mayBeActivated, refreshPeers } = await setUpPod(config, validator)
  if (mayBeActivated) await activateValidators([configFile])
  else if (config.keys === undefined) {
    const setup = await loadNodeSetup(configFile)
    if (!existsSync(resolveDataPaths(setup.config.dataDirectory).log)) {
      const words =
        'this disk is empty, and its validator has voted before: it joins, and votes from a later epoch'
      logger.warn(words)
    }
  }
  const books = [POD_PATHS.peers, ...(config.predecessor ? [POD_PATHS.predecessor] : [])]
  watchMountedFolders(books, refreshPeers, (err) => {
    logger.warn({ err }, 'the addresses of other clusters are not used')
  })
  if (config.keys !== undefined) {
    const onError = (err: unknown) => logger.warn({ err }, 'the mounted genesis is not used')
    watchMountedFolders([POD_PATHS.genesis], () => copyMountedGenesis(config), onError)
  }
  await runValidatorProcess(configFile, stopped, die, log)
}
