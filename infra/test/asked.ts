import assert from 'node:assert/strict'
import type { Asked, MockRun } from './mock-run.ts'

export const placeOf = ({ type, name }: Asked): string => `${type}::${name}`

/** The fields of an input; none if it is missing. */
export const record = (value: unknown): Record<string, unknown> => ({ ...(value as object) })

/** Whether a resource is something in a cloud's account. */
export const isOfCloud = ({ type }: Asked): boolean => /^(?:aws|gcp|azure-native):/.test(type)

/** The resources of a run whose type matches. */
export function matching({ asked }: MockRun, pattern: RegExp): readonly Asked[] {
  return asked.filter(({ type }) => pattern.test(type))
}

/** Everything that is made before a resource, and deleted after it. */
export function allBefore({ asked }: MockRun, resource: Asked): readonly Asked[] {
  const byPlace = new Map(asked.map((each) => [placeOf(each), each]))
  const found = new Set([resource])
  for (const { after } of found)
    for (const place of after) found.add(byPlace.get(place) ?? resource)
  return [...found].slice(1)
}

/** What `pulumi stack export` prints after a run that succeeded. */
export function stateAfter({ asked, error }: MockRun): string {
  assert.equal(error, null)
  const resources = asked.map((each) => ({
    ...each,
    urn: `urn:pulumi:test::shardnet::${placeOf(each)}`,
  }))
  return JSON.stringify({ deployment: { resources } })
}

/** The line by which a run refused a key, before its first resource. */
export function refusalOf({ asked, error }: MockRun, key: string): string {
  assert.deepEqual(asked, [])
  const line = error?.split('\n').find((each) => each.includes(`shardnet:${key}: `))
  return line ?? assert.fail(`${key} is not refused: ${error}`)
}
