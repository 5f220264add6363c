import * as pulumi from '@pulumi/pulumi'
import { z } from 'zod'
import type { PreviousExpiry } from '../config/expiry.ts'

const TYPE = 'shardnet:index:Record'

/**
 * The decisions of one `up` that the next needs, even if the first fails halfway: expiry, zones and
 * quota use.
 */
const StackRecord = z.object({
  end: z
    .object({
      setting: z.string(),
      at: z.string(),
      starts: z.int(),
      restartedMs: z.number().default(0),
    })
    .nullable()
    .default(null),
  /** The numbers of zones, as `zones.ts` chose them. */
  zones: z.record(z.string(), z.int()).default({}),
  /** The amount of each cloud quota that the stack uses. */
  taken: z.record(z.string(), z.number()).default({}),
})
export type StackRecord = z.infer<typeof StackRecord>

/**
 * The decisions that the last `up` saved in the stack's state, and the times of the expiry timers.
 */
export type Recorded = StackRecord & PreviousExpiry

const State = z.object({
  deployment: z.object({
    resources: z.array(z.object({ type: z.string(), inputs: z.unknown().optional() })).default([]),
  }),
})

/** The resource types of the expiry timers. The only time in their inputs is the expiry. */
const TIMERS: ReadonlySet<string> = new Set([
  'aws:scheduler/schedule:Schedule',
  'gcp:cloudscheduler/job:Job',
  'azure-native:logic:Workflow',
])

/**
 * Parses the decisions that the last `up` saved and the times of the expiry timers from the stack's
 * state.
 * @param state the text of `pulumi stack export`.
 */
export function parseStackRecord(state: string): Recorded {
  const { resources } = State.parse(JSON.parse(state)).deployment
  const timersMs = resources
    .filter(({ type }) => TIMERS.has(type))
    .flatMap(({ inputs }) => /\d{4}-\d\d-\d\dT\d\d:\d\d:00Z/.exec(JSON.stringify(inputs)) ?? [])
    .map((at) => Date.parse(at))
  const found = resources.find(({ type }) => type === TYPE)
  return { ...StackRecord.parse(found?.inputs ?? {}), timersMs }
}

/**
 * Saves the decisions of an `up` in the stack's state, and resolves once they are there. It creates
 * nothing in any cloud.
 */
export function saveStackRecord(record: StackRecord): Promise<unknown> {
  const { urn } = new pulumi.ComponentResource(TYPE, 'stack', record)
  return new Promise((resolve) => void urn.apply(resolve))
}
