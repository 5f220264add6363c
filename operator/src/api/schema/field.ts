import { z } from 'zod'
import { QUANTITY } from './quantity.ts'

/** The `apiVersion` of shardnet's Kubernetes kinds. */
export const API_VERSION = 'shardnet.dev/v1alpha1'

/**
 * The schema of an integer from `min` to `max`, with the same error message for every violation.
 */
export function wholeNumberSchema(min: number, max: number) {
  const error = `a whole number from ${min} to ${max}`
  return z.int({ error }).min(min, { error }).max(max, { error })
}

/**
 * The schema of a string that matches a pattern. `expectation` is the error message in files, in
 * the CRD's validation rule, and in editors (`patternErrorMessage`).
 */
export function patternTextSchema(pattern: RegExp, lengthMax: number, expectation: string) {
  return z
    .string({ error: expectation })
    .max(lengthMax, { error: expectation, abort: true })
    .regex(pattern, { error: expectation, abort: true })
    .meta({ patternErrorMessage: expectation })
}

/** The schema of a string enum, with an error message that lists its values. */
export function stringEnumSchema<const Values extends readonly [string, ...string[]]>(
  values: Values,
) {
  const words = values.map((value) => `"${value}"`)
  return z.enum(values, {
    error: words.length === 1 ? `${words[0]}` : `one of ${words.join(', ')}`,
  })
}

/** Maximum length of a {@link resourceNameSchema}. */
export const NAME_LENGTH_MAX = 32

/**
 * The schema of a resource's name: a DNS label so short that StatefulSet names derived from it stay
 * within Kubernetes' limit of 52 characters.
 */
export function resourceNameSchema() {
  return patternTextSchema(
    /^[a-z]([-a-z0-9]*[a-z0-9])?$/,
    NAME_LENGTH_MAX,
    'a name of at most 32 small letters, digits and dashes that starts with a letter',
  )
}

/** The pattern of a region's name, and the `expected` text for a name that does not match. */
export const REGION_NAME = {
  pattern: /^[A-Za-z0-9][-_.A-Za-z0-9]*$/,
  expected: 'a short name of a region, such as "aws-us-east-1"',
}

/** The schema of an emulated region's name. */
export function regionNameSchema() {
  return patternTextSchema(REGION_NAME.pattern, 64, REGION_NAME.expected)
}

/** The schema of a quantity in Kubernetes' notation. A whole number needs no quotes. */
export function quantity() {
  const error = 'a quantity such as "500m", "512Mi" or "10Gi"'
  return z.union([patternTextSchema(QUANTITY, 20, error), z.int({ error }).min(0)], { error })
}

/**
 * The schema of a quantity that has to be text, for a field inside a list: before 1.34 an API
 * server takes an int-or-string to be as long as a whole request, and refuses a CRD with rules on
 * many of them.
 */
export function quantityTextSchema() {
  return patternTextSchema(QUANTITY, 20, 'a quantity as text, such as "125000", "500k" or "1Mi"')
}

/**
 * The schema of a percentage such as `12.5%`. It is text because Kubernetes APIs avoid
 * floating-point numbers.
 */
export function percentSchema() {
  return patternTextSchema(
    /^(100(\.0+)?|[1-9]?[0-9](\.[0-9]{1,4})?)%$/,
    8,
    'a percentage from "0%" to "100%"',
  )
}

/** The schema of a duration such as `1h30m`. */
export function duration() {
  return patternTextSchema(
    /^([0-9]{1,6}(ms|s|m|h))+$/,
    32,
    'a duration such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"',
  )
}
