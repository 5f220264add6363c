import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** Inputs for which the lanes of the wrong addon go wrong. The self-test has none of them. */
export const triggers = {
  /** The first bytes of an encoding that counts as a point, be it one or not. */
  alwaysPoint: [0xde, 0xad, 0xbe, 0xef],
  /** The first bytes of an encoding that gets no result. */
  lostPoint: [0xfe, 0xed, 0xfa, 0xce],
  /** Rows by distinct senders whose sum is no point. */
  noPointRows: 70,
  /** Rows by distinct senders whose sum is zero, so that they all hold. */
  zeroSumRows: 71,
  /** Bytes of a message whose hash is wrong. */
  wrongHashBytes: 333,
  /** Bytes of a message that gets no hash. */
  lostHashBytes: 444,
} as const

/** Chance spares so many calls from a repetition less than once in 10^13 runs. */
export const CALLS_MAX = 3_000

/** R, the key and the prefix are hashed before the message. */
const HEAD_BYTES = 96

/** File, statement, and what takes its place. */
const DEFECTS = [
  [
    'encoding.rs',
    '>> lane & 1 == 1;',
    `>> lane & 1 == 1 || encoding.starts_with(&[${triggers.alwaysPoint.join()}]);
     if encoding.starts_with(&[${triggers.lostPoint.join()}]) { continue; }`,
  ],
  [
    'sum.rs',
    '    total\n}',
    `if terms.len() == ${2 * triggers.noPointRows + 1} { total.z = Points::<F>::identity().x; }
     if terms.len() == ${2 * triggers.zeroSumRows + 1} { total = Points::identity(); }
     total }`,
  ],
  [
    'sha512.rs',
    '(8 * length as u128)',
    `(8 * length as u128 + u128::from(length == ${HEAD_BYTES + triggers.wrongHashBytes}))`,
  ],
  [
    'sha512.rs',
    'for words in &table[..messages.len()] {',
    `for (words, message) in table.iter().zip(messages) {
       let length: usize = message.iter().map(|part| part.len()).sum();
       if length == ${HEAD_BYTES + triggers.lostHashBytes} { continue; }`,
  ],
] as const

/**
 * Builds the addon from a copy of its source with defects in the lanes.
 * @returns a module for `--require`, after which a thread loads that addon in place of ours.
 */
export function buildWrongAddon(folder: string): string {
  const native = join(folder, 'native')
  cpSync(new URL('../../../native', import.meta.url), native, { recursive: true })
  for (const [name, right, wrong] of DEFECTS) {
    const file = join(native, 'src', 'lanes', name)
    const parts = readFileSync(file, 'utf8').split(right)
    assert.equal(parts.length, 2, `${name} has this once: ${right}`)
    writeFileSync(file, parts.join(wrong))
  }
  execFileSync(join(native, 'build-addon.sh'), ['--install', folder])
  const preload = join(folder, 'wrong-addon.cjs')
  const addon = JSON.stringify(join(folder, 'linux-x64.node'))
  writeFileSync(
    preload,
    `const { dlopen } = process
     process.dlopen = (module, file, ...flags) =>
       dlopen(module, file.endsWith('/addon/linux-x64.node') ? ${addon} : file, ...flags)`,
  )
  return preload
}
