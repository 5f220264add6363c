import type { Masks } from '../logs/masks.ts'
import type { History } from './disk.ts'
import type { PeerLinks } from './peer-links.ts'
import type { ValidatorPlace } from './place.ts'
import type { Progress } from './progress.ts'
import type { Supervisor } from './supervisor.ts'
import type { Tunnels } from './tunnels.ts'

/** The parts of a validator's agent, which its servers read. */
export interface AgentParts {
  readonly place: ValidatorPlace
  readonly history: History
  readonly links: PeerLinks
  readonly supervisor: Supervisor
  /** The tunnels to the agents of all validators, this one included. */
  readonly agents: readonly Tunnels[]
  /** The hosts that have reached a peer port of the program around the agent. */
  readonly bypasses: Set<string>
  /** The masks for all output of scripts that leaves the pod, other than through its log. */
  readonly masks: Masks
  readonly startedMs: number
  progress: Progress
}
