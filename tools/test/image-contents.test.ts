import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readFileSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { type ImageContents, imageContents } from '../image/image-contents.ts'
import { type ImageFile, inOrder } from '../image/image-file.ts'
import { fetchNode } from '../image/node-package.ts'
import { PLATFORMS, platformOfMachine } from '../image/platform.ts'
import { NODE_IN_IMAGE } from '../image/runtime-files.ts'
import { isDebian, machineLibraries } from '../image/shared-libraries.ts'
import { checkStart } from '../image/start-check.ts'
import { tarOf } from '../image/tar.ts'
import { unpacked } from './unpacked.ts'

/** What only the one platform has, and nobody else's image may have. */
const facts = {
  'linux/amd64': {
    machine: 62,
    loader: 'lib64/ld-linux-x86-64.so.2',
    addOns: [
      'app/node_modules/@chainsafe/blst-linux-x64-gnu/blst.linux-x64-gnu.node',
      'app/node_modules/@chainsafe/hashtree-linux-x64-gnu/hashtree.linux-x64-gnu.node',
      'app/node_modules/classic-level/prebuilds/linux-x64/classic-level.node',
      'app/node_modules/secp256k1/prebuilds/linux-x64/secp256k1.glibc.node',
      'app/node_modules/sodium-native/prebuilds/linux-x64/sodium-native.node',
    ],
  },
  'linux/arm64': {
    machine: 183,
    loader: 'lib/ld-linux-aarch64.so.1',
    addOns: [
      'app/node_modules/@chainsafe/blst-linux-arm64-gnu/blst.linux-arm64-gnu.node',
      'app/node_modules/@chainsafe/hashtree-linux-arm64-gnu/hashtree.linux-arm64-gnu.node',
      'app/node_modules/classic-level/prebuilds/linux-arm64/classic-level.armv8.node',
      'app/node_modules/sodium-native/prebuilds/linux-arm64/sodium-native.node',
    ],
  },
} as const

/** Node for another platform is another 45 MB from npm, and only Debian has its libraries. */
const isFetching = process.env['CI'] !== undefined && isDebian()
const skip = process.platform !== 'linux' && 'it is built on Linux'

for (const platform of PLATFORMS.filter((each) => each === platformOfMachine() || isFetching)) {
  describe(`the files for ${platform.name}`, { skip }, () => {
    const { machine, addOns } = facts[platform.name as keyof typeof facts]
    let files: readonly ImageFile[] = []

    before(async () => {
      const { runtime, application } = await imageContents(platform)
      files = [...runtime, ...application]
    })

    test('holds validator, kernel and add-ons, and nothing that only a contributor needs', () => {
      const paths = files.map(({ path }) => path)
      for (const path of [
        'app/rpc-node/src/main.js',
        'app/rpc-node/src/evm/chain-worker.js',
        'app/node/src/host/main.js',
        'app/node/src/host/crypto/signature-worker.js',
        'app/native/evm-rpc.wasm',
        'app/native/evm.wasm',
        'app/native/kernel.wasm',
        'app/rpc-node/src/page/index.html',
        'app/node_modules/lit-html/lit-html.js',
        'app/node_modules/lit-html/node/lit-html.js',
      ])
        assert.ok(paths.includes(path), path)
      const superfluous =
        /\/test\/|\.d\.ts$|node-linux-|fast-check|typescript|oxlint|musl|armv7|\.md$/
      assert.deepEqual(
        paths.filter((path) => superfluous.test(path)),
        [],
      )
    })

    test('has Node and the add-ons as its only programs, all of this architecture', () => {
      const programs = files.filter((file) => bytesOf(file).subarray(1, 4).equals(ELF))
      assert.deepEqual(
        programs
          .map(({ path }) => path)
          .filter((path) => !path.includes('.so.'))
          .toSorted(),
        [
          ...addOns,
          ...(platform.nodeArchitecture === 'x64' ? ['app/native/addon/linux-x64.node'] : []),
          NODE_IN_IMAGE,
        ].toSorted(),
      )
      for (const file of programs) assert.equal(bytesOf(file).readUInt16LE(18), machine, file.path)
    })
  })
}

describe('the image', { skip }, () => {
  const platform = platformOfMachine()
  const { loader, addOns } = facts[platform.name as keyof typeof facts]
  let contents: ImageContents
  let all: readonly ImageFile[] = []
  let folder = ''

  before(async () => {
    contents = await imageContents()
    all = [...contents.runtime, ...contents.application]
    folder = unpacked(await tarOf(inOrder(all)))
  })
  after(() => rmSync(folder, { recursive: true }))

  /**
   * Runs the loader of the image on a program in it, with nothing of this machine but its kernel.
   */
  function load(...words: readonly string[]) {
    const library = all.find(({ path }) => path.endsWith('/libc.so.6'))
    assert.ok(library !== undefined)
    const place = join(folder, dirname(library.path))
    const given = ['--inhibit-cache', '--library-path', place, ...words]
    return spawnSync(join(folder, loader), given, { cwd: join(folder, 'app'), encoding: 'utf8' })
  }

  test('has every library that a program in it needs where the loader looks for it', () => {
    for (const program of [NODE_IN_IMAGE, ...addOns]) {
      const { stdout, stderr } = load('--list', join(folder, program))
      const found = [...stdout.matchAll(/^\s*(\S+) => (.+) \(0x/gm)]
      assert.ok(found.length > 2, `${program}: ${stdout}${stderr}`)
      for (const [line, , path = ''] of found) assert.ok(path.startsWith(folder), line)
      assert.doesNotMatch(stdout, /not found/)
    }
  })

  test('starts: Node, the add-ons, and the validator', () => {
    const loaded = load(join(folder, NODE_IN_IMAGE), '-p', LOADS_ADD_ONS)
    const kernel = platform.nodeArchitecture === 'x64' ? 'function' : 'undefined'
    assert.equal(
      loaded.stdout,
      `${platform.nodeArchitecture} 96 function ${kernel}\n`,
      loaded.stderr,
    )
    const validator = load(join(folder, NODE_IN_IMAGE), 'node/src/host/main.js', '--help')
    assert.match(validator.stdout + validator.stderr, /run one validator until it is asked/)
  })

  test('signs a transfer in the worker pool of the load generator', () => {
    const signed = load(join(folder, NODE_IN_IMAGE), '-e', SIGNS)
    assert.equal(signed.stdout, '168\n', signed.stderr)
  })

  test('is the same each time', async () => {
    assert.deepEqual(await imageContents(), contents)
  })

  test('lists every package, and what Node and the libraries are', () => {
    const { components } = JSON.parse(bytesOf(contents.bill).toString()) as {
      readonly components: readonly {
        readonly name: string
        readonly purl: string
        readonly 'bom-ref': string
        readonly licenses?: unknown
        readonly hashes?: readonly { readonly content: string }[]
      }[]
    }
    const names = new Set(components.map(({ name }) => name))
    for (const name of [
      'zod',
      '@chainsafe/blst',
      '@marcbachmann/cel-js',
      'classic-level',
      'pino',
      'node',
      'libc.so.6',
    ])
      assert.ok(names.has(name), name)
    assert.ok(!names.has('esbuild') && !names.has('fast-check'), 'tools are not shipped')
    assert.ok(components.every(({ hashes }) => hashes !== undefined))
    assert.equal(new Set(components.map((each) => each['bom-ref'])).size, components.length)
    const addOn = `@chainsafe/blst-linux-${platform.nodeArchitecture}-gnu`
    assert.deepEqual(
      [...names].filter((name) => name.startsWith('@chainsafe/blst-')),
      [addOn],
    )
    const node = components.find(({ name }) => name === 'node')
    assert.ok(node?.purl.endsWith(`?arch=${platform.architecture}`), node?.purl)
    const purl = isDebian()
      ? /^pkg:deb\/debian\/(?:glibc|gcc-\d+)@[^?]+\?arch=source$/
      : /^pkg:generic\/.+@unknown$/
    for (const file of contents.runtime.filter(({ path }) => path.startsWith('usr/lib/'))) {
      const library = components.find((each) => each['bom-ref'].endsWith(`#${file.path}`))
      assert.ok(library !== undefined, file.path)
      assert.match(library.purl, purl)
      assert.equal(library.hashes?.[0]?.content, sha256(bytesOf(file)), file.path)
    }
  })
})

describe("this machine's own libraries", { skip }, () => {
  const platform = platformOfMachine()
  const gather = () => machineLibraries(platform, [fetchNode(platform)])
  const check = (libraries: ReturnType<typeof gather>) =>
    checkStart(platform, libraries, { node: fetchNode(platform), addOns: [] })

  test('start Node from one folder, wherever the machine keeps them', () => {
    const libraries = gather()
    const paths = libraries.map(({ file }) => file.path).filter((path) => path !== platform.loader)
    assert.equal(new Set(paths.map(dirname)).size, 1)
    assert.doesNotThrow(() => check(libraries))
  })

  test('fail the build if one is missing, although the machine has it', () => {
    const lacking = gather().filter(({ file }) => !file.path.endsWith('/libatomic.so.1'))
    assert.throws(() => check(lacking), { name: 'ImageError', message: /libatomic\.so\.1/ })
  })
})

/** What the second to fourth byte of every program are. */
const ELF = Buffer.from('ELF')

/** A key of BLS, a class of a store and a signature kernel are native code; so is hashtree. */
const LOADS_ADD_ONS = `
const { SecretKey } = require('@chainsafe/blst')
const { ClassicLevel } = require('classic-level')
require('@chainsafe/hashtree')
require('sodium-native')
const kernel = { exports: {} }
if (process.arch === 'x64') process.dlopen(kernel, './native/addon/linux-x64.node')
const key = SecretKey.fromKeygen(Buffer.alloc(32, 1)).toPublicKey();
[process.arch, key.toHex().length - 2, typeof ClassicLevel, typeof kernel.exports.open?.(0)].join(' ')`

/** Tinypool starts a file of its own by path, which then loads ours. */
const SIGNS = `
const { Tinypool } = require('tinypool')
const table = { accountTable: new SharedArrayBuffer(64) }
const keyOfZeroSeed = '3b6a27bcceb6a42d62a3a8d02a6f0d73653215771de243a63ac048a18b59da29'
Buffer.from(table.accountTable).write(keyOfZeroSeed, 'hex')
const network = { networkId: '00'.repeat(32), shards: 1 }
const pool = new Tinypool({
  filename: require.resolve('./load-generator/src/drivers/shardnet/signing-worker.js'),
  name: 'sign',
  maxThreads: 1,
  execArgv: [],
  workerData: { ...table, payloadBytesMax: 0, fee: 1, seed: 1 },
})
const rows = new Float64Array(15)
rows.set([1, 0, 0, 0, 0, 1])
pool.run({ network, rows, seeds: new Uint8Array(32) }).then(({ length }) => console.log(length))`

function bytesOf(file: ImageFile): Buffer {
  if (file.kind !== 'file') return Buffer.alloc(0)
  return 'from' in file.content ? readFileSync(file.content.from) : Buffer.from(file.content.bytes)
}

function sha256(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex')
}
