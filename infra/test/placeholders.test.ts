import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { findPlaceholders } from '../src/preflight/placeholders.ts'
import { stackOf } from './stack-file.ts'

const INFRA = join(import.meta.dirname, '..')
const isRefused = (value: string): boolean => findPlaceholders({ any: [{ value }] }).length > 0

/** Keys whose value cannot be the same for everybody. */
const PERSONAL = /^(?:image|owner|email|project|billingAccount|subscription|admins|url)$/

function leavesOf(value: unknown, name = ''): readonly (readonly [string, string])[] {
  if (Array.isArray(value)) return value.flatMap((each) => leavesOf(each, name))
  if (typeof value !== 'object' || value === null) return [[name, String(value)]]
  return Object.entries(value).flatMap(([key, each]) => leavesOf(each, key))
}

test('in an example stack, every value that has to be the user’s own is refused, and no other', () => {
  const stacks = globSync('Pulumi.*.yaml', { cwd: INFRA })
    .map((file) => stackOf(file.split('.')[1] ?? ''))
    .filter((stack) => stack['estimateOnly'] !== true)
  assert.ok(stacks.length > 0)
  for (const [name, value] of leavesOf(stacks))
    assert.equal(isRefused(value), PERSONAL.test(name), `${name}: ${value}`)
})

test('every sample of an image, address, mailbox or account in the pages and messages is refused', () => {
  const files = [
    '../docs/reference/stacks.md',
    '../README.md',
    '../docs/how-to/*.md',
    'src/config/stack-config.ts',
  ]
  const text = globSync(files, { cwd: INFRA })
    .map((file) => readFileSync(join(INFRA, file), 'utf8'))
    .join('\n')
  const kinds = [
    /(?<![-./\w])\w[-\w]*(?:\.[-\w]+)+\/(?:[-\w]+\/)*shardnet\b[-:.\w]*/g,
    /(?<![\d.])(?!0\.|10\.|127\.|172\.|192\.168)\d+(?:\.\d+){3}\/\d+/g,
    /[-.\w]+@[a-z][-\w]*\.[a-z.]+|https:\/\/alerts[^\s'`]+/g,
    /arn:aws:iam::\d+[^\s'`]*/g,
  ]
  for (const kind of kinds) {
    const samples = text.match(kind) ?? assert.fail(`no sample of ${kind}`)
    for (const sample of samples) assert.ok(isRefused(sample), sample)
  }
})

test('a value that only resembles a placeholder is accepted, and no password is shown', () => {
  for (const value of [
    'sre@counterexample.org',
    'registry.example.company.io/shardnet:1',
    '203.0.114.0/24',
    '1.192.0.2/32',
    'my-project-483920',
    '01A2B3-4C5D6E-7F8091',
    '3f2a9c1e-0000-4000-8000-000000000000',
  ])
    assert.ok(!isRefused(value), value)
  const secret = { url: 'https://lab:sesame@alerts.example', password: 'sesame.example' }
  const problems = findPlaceholders({ alertmanager: secret })
  assert.equal(problems.length, 1)
  assert.ok(!JSON.stringify(problems).includes('sesame'))
})
