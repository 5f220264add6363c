import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { loadSignatureAddon } from '../../src/host/crypto/addon-instance.ts'
import { chooseSignatureKernel, KERNEL_VARIABLE } from '../../src/host/crypto/kernel-choice.ts'
import type { KernelName } from '../../src/host/crypto/kernel-instance.ts'
import { SignatureKernel, listUsableSignatureKernels } from '../../src/host/crypto/kernel.ts'
import { passesSelfTest, type TestedKernel } from '../../src/host/crypto/self-test.ts'
import { countJobSignatures } from '../../src/runtime/signature-job.ts'

const withAddon = { skip: process.platform !== 'linux' || process.arch !== 'x64' }
const sound = SignatureKernel.load('webassembly')
const derivePublicKeys = (seeds: Uint8Array) => sound.derivePublicKeys(seeds)

function answering(verdict: number): TestedKernel {
  return {
    verifyRows: (job) => new Uint8Array(countJobSignatures(job)).fill(verdict),
    derivePublicKeys,
  }
}

function missing(): never {
  throw new Error('no such file')
}

test('every build whose instructions the processor has is usable', withAddon, () => {
  const flags = new Set(readFileSync('/proc/cpuinfo', 'utf8').split(/\s+/))
  const byFlag = { avx512ifma: 'native-avx512ifma', avx512f: 'native-avx512', avx2: 'native-avx2' }
  const vectors = Object.entries(byFlag).flatMap(([flag, name]) => (flags.has(flag) ? [name] : []))
  assert.deepEqual(listUsableSignatureKernels(), [...vectors, 'native-portable', 'webassembly'])
})

test('the self-test finds a kernel that accepts all, refuses all, or derives wrong keys', () => {
  assert.ok(passesSelfTest(sound))
  assert.ok(!passesSelfTest(answering(1)))
  assert.ok(!passesSelfTest(answering(0)))
  const verifyRows: TestedKernel['verifyRows'] = (job) => sound.verifyRows(job)
  assert.ok(!passesSelfTest({ verifyRows, derivePublicKeys: (seeds) => seeds }))
})

test('a build that does not load or fails the self-test is passed over, with the reason', () => {
  const builds: Partial<Record<KernelName, TestedKernel>> = {
    'native-avx512': answering(1),
    'native-avx2': sound,
  }
  assert.deepEqual(
    chooseSignatureKernel(undefined, (name) => builds[name] ?? missing()),
    {
      name: 'native-avx2',
      passedOver: {
        'native-avx512ifma': 'no such file',
        'native-avx512': 'it failed the self-test',
      },
    },
  )
  assert.equal(chooseSignatureKernel('', missing).name, 'webassembly')
})

test('a platform without an addon gets WebAssembly, and is told why', () => {
  for (const platform of ['linux-arm64', 'darwin-x64', 'darwin-arm64']) {
    const { name, passedOver } = chooseSignatureKernel(undefined, () => {
      loadSignatureAddon(platform)
      return sound
    })
    assert.equal(name, 'webassembly')
    assert.equal(passedOver['native-portable'], `there is no addon for ${platform}`)
  }
})

test('a build that is asked for is used or refused, never replaced', () => {
  assert.equal(chooseSignatureKernel('native-portable', () => sound).name, 'native-portable')
  assert.throws(() => chooseSignatureKernel('native-avx2', missing), {
    name: 'ConfigError',
    message: `${KERNEL_VARIABLE}: expected a kernel that works (no such file), got "native-avx2"`,
  })
  assert.throws(
    () => chooseSignatureKernel('wasm', missing),
    /expected one of .*webassembly, got "wasm"/,
  )
})

test('the environment forces WebAssembly, and so does a Node that refuses addons', () => {
  const source = new URL('../../src/host/crypto/kernel.ts', import.meta.url).href
  const program = `import(${JSON.stringify(source)}).then((k) => console.log(k.activeSignatureKernel().name))`
  const liveWith = (wanted: string, ...flags: readonly string[]): string => {
    const env = { ...process.env, [KERNEL_VARIABLE]: wanted }
    return spawnSync(process.execPath, [...flags, '-e', program], { env, encoding: 'utf8' }).stdout
  }
  assert.equal(liveWith('webassembly'), 'webassembly\n')
  assert.equal(liveWith('', '--no-addons'), 'webassembly\n')
})

test('the addon answers arguments of another type with undefined', withAddon, () => {
  const addon = loadSignatureAddon()
  const verify = addon.open(0)
  assert.ok(verify !== undefined)
  for (const wrong of [undefined, null, 'bytes', {}, new Uint32Array(64)] as never[]) {
    assert.equal(addon.open(wrong), undefined)
    assert.equal(addon.derivePublicKeys(wrong), undefined)
    assert.equal(verify(wrong, 0, 0, 0, 0), undefined)
    assert.equal(verify(new Uint8Array(32), 0, wrong, 0, 0), undefined)
  }
  assert.equal(addon.open(4), undefined)
  assert.equal(verify(new Uint8Array(32)), undefined)
  const detached = new Uint8Array(128)
  detached.buffer.transfer()
  assert.equal(verify(detached, 0, 0, 0, 0), -1)
})

test(
  'fuzz: whatever the input and the lengths are, the addon answers a number',
  withAddon,
  async () => {
    const addon = loadSignatureAddon()
    const verifiers = [0, 1, 2, 3].flatMap((arithmetic) => addon.open(arithmetic) ?? [])
    const count = fc.oneof(fc.nat({ max: 12 }), fc.nat({ max: 500 }), fc.nat({ max: 0xffff_ffff }))
    const bytes = fc.uint8Array({ minLength: 1_024, maxLength: 1_024 })
    const lengths = fc.tuple(fc.nat({ max: 1 }), count, count, count)
    await fc.assert(
      fc.property(bytes, lengths, fc.boolean(), (noise, [all, rows, prefix, arena], isNear) => {
        // Words of rows below 256 often lie within the arena.
        const isHigh = (at: number) => at >= 32 && at < 32 + 16 * rows && at % 4 !== 0
        const input = noise.map((byte, at) => (isNear && isHigh(at) ? 0 : byte))
        const fits = 32 + rows * 17 + prefix + arena <= input.length
        for (const verify of verifiers) {
          const answer = verify(input, all, rows, prefix, arena) ?? Number.NaN
          assert.ok(fits ? answer >= 0 || answer === -2 : answer === -1)
        }
      }),
      { numRuns: 500 },
    )
  },
)
