import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { build } from 'esbuild'

const COMPRESSED_BYTES_MAX = 150_000
/** What Node 26 has, so that no other test misses it, and a current browser has not. */
const TOO_NEW = /\b(?:Temporal\.|Symbol\.(?:asyncD|d)ispose|(?:Async)?DisposableStack)/

test('the whole client adds at most 150 kB to a page, and needs nothing of Node or the validator', async (t) => {
  const { outputFiles, metafile } = await build({
    entryPoints: [join(import.meta.dirname, '../src/index.ts')],
    bundle: true,
    minify: true,
    write: false,
    metafile: true,
    platform: 'browser',
    format: 'esm',
  })
  const code = outputFiles.map(({ text }) => text).join('')
  const { length } = gzipSync(code)
  t.diagnostic(`${length} bytes with gzip`)
  assert.ok(length <= COMPRESSED_BYTES_MAX, `${length} bytes`)
  assert.ok(!code.includes('WebAssembly'), 'a strict content security policy refuses it')
  assert.equal(TOO_NEW.exec(code)?.[0], undefined)
  const packages = Object.keys(metafile.inputs).flatMap(
    (path) => /node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? [],
  )
  assert.deepEqual([...new Set(packages)].sort(), ['@noble/curves', '@noble/hashes', 'zod'])
})
