import { z } from 'zod'
import { oneOf, textLike, wholeNumber } from './schema/field.ts'

/** Largest whole number that Kubernetes counts generations with and that is exact here. */
const GENERATION_MAX = Number.MAX_SAFE_INTEGER

/** A moment as the API server writes it, such as `2026-01-02T03:04:05Z`. */
export function moment() {
  return z.string().max(40).meta({ format: 'date-time' })
}

/** `metadata.generation` of the specification that a status describes. */
export function observedGeneration() {
  return wholeNumber(0, GENERATION_MAX).describe(
    'The metadata.generation that this status describes.',
  )
}

/** A status condition in the shape of Kubernetes' `metav1.Condition`. */
export const Condition = z.strictObject({
  type: textLike(/^[A-Z][A-Za-z]*$/, 64, 'a type of condition').describe(
    'Type of the condition, in CamelCase.',
  ),
  status: oneOf(['True', 'False', 'Unknown']).describe(
    'Status of the condition: True, False or Unknown.',
  ),
  observedGeneration: observedGeneration(),
  lastTransitionTime: moment().describe('When `status` last changed.'),
  reason: textLike(/^[A-Z][A-Za-z]*$/, 128, 'a reason in one word').describe(
    'Machine-readable cause of the status, in CamelCase.',
  ),
  message: z
    .string()
    .max(1_024)
    .describe('Human-readable cause, with the next step if there is one.'),
})
export type Condition = z.infer<typeof Condition>

/** The conditions of an object, one of each type. */
export function conditions() {
  return z
    .array(Condition)
    .max(8)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['type'] })
    .describe('Latest observations of the state of the object.')
}
