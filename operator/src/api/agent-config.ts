/**
 * What the operator tells the agent in a pod of `spec.program`, and what the agent's setup tells
 * the operator. A testnet keeps its agent's image through upgrades, so both are formats.
 */
import { z } from 'zod'
import { Program } from './program.ts'

/** The variable that holds an {@link AgentConfig} as JSON. */
export const AGENT_VARIABLE = 'SHARDNET_AGENT'
/** The variable that holds the pod's IP address. */
export const POD_IP_VARIABLE = 'SHARDNET_POD_IP'

/** The name of the init container that copies the agent into a pod. */
export const AGENT_CONTAINER = 'shardnet-agent'

/** The mounts of a program's pods. */
export const AGENT_PATHS = {
  /** The agent with Node and its libraries, copied from shardnet's image. */
  runtime: '/.shardnet',
  data: '/var/lib/shardnet',
  genesis: '/etc/shardnet/genesis',
  keys: '/etc/shardnet/keys',
  peers: '/etc/shardnet/peers',
} as const

/**
 * The file that a pod's `preStop` hook writes after two seconds. A Fault that kills a pod gives it
 * one second, so without the file the agent kills the program, and does not ask it to stop.
 */
export const GRACEFUL_MARK = '/tmp/.shardnet-graceful'

/** The largest sealed archive of `$NET`. In base64 it has to fit a pod's log of 10 MiB. */
export const ARCHIVE_BYTES_MAX = 6 * 2 ** 20

/** The exit code of an agent in an image in which no script can run. */
export const IMAGE_UNFIT_EXIT_CODE = 78

/** The schema of the configuration of an agent. An agent ignores fields that are newer than it. */
export const AgentConfig = z.object({
  format: z.literal(1),
  generation: z.int(),
  validators: z.int(),
  /** The host of each validator of the same cluster, with `{shard}` and `{validator}` in it. */
  peerHost: z.string(),
  diskBytes: z.number(),
  program: z.object({
    ...Program.pick({ ports: true, metrics: true, env: true, catchUp: true }).shape,
    kind: z.string(),
    /** The setup in its Job, and the start in a validator's pod. */
    script: z.string(),
    check: z.string().optional(),
  }),
})
/** The configuration of an agent. */
export type AgentConfig = z.infer<typeof AgentConfig>
