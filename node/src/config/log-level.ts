import { z } from 'zod'

const LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'] as const

/** Schema of `SHARDNET_LOG_LEVEL`: the least severe of pino's levels that a program logs. */
export const LogLevel = z.enum(LEVELS, { error: `one of ${LEVELS.join(', ')}` }).default('info')
