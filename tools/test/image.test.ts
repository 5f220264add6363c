import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { compressedOnce } from '../image/compressed-once.ts'
import type { ImageFile } from '../image/image-file.ts'
import { archiveOf, imageOf, layerOf } from '../image/oci-image.ts'
import { parsePlatform, PLATFORMS } from '../image/platform.ts'
import { tarOf } from '../image/tar.ts'
import { unpacked } from './unpacked.ts'

const long = `${'folder/'.repeat(20)}${'n'.repeat(60)}`
const files: readonly ImageFile[] = [
  { kind: 'file', path: 'app/b', mode: 0o644, content: { bytes: Buffer.from('b'.repeat(513)) } },
  { kind: 'file', path: long, mode: 0o755, content: { bytes: Buffer.from('far down') } },
  { kind: 'link', path: 'app/link', target: '../elsewhere' },
]

describe('layers of an image', () => {
  test('are what tar reads, long paths and links included', async () => {
    const folder = unpacked(await tarOf(files))
    try {
      assert.equal(readFileSync(join(folder, 'app/b'), 'utf8'), 'b'.repeat(513))
      assert.equal(readFileSync(join(folder, long), 'utf8'), 'far down')
      assert.equal(readlinkSync(join(folder, 'app/link')), '../elsewhere')
    } finally {
      rmSync(folder, { recursive: true })
    }
  })

  test('are the same for the same files, in whatever order these come', async () => {
    assert.equal((await layerOf(files)).digest, (await layerOf(files.toReversed())).digest)
  })

  test('are compressed once, and the same when they are taken from the cache', async () => {
    const before = process.env['XDG_CACHE_HOME']
    const cache = mkdtempSync(join(tmpdir(), 'shardnet-cache-'))
    process.env['XDG_CACHE_HOME'] = cache
    try {
      const layers = [
        await layerOf(files),
        await layerOf(files, compressedOnce),
        await layerOf(files, compressedOnce),
      ]
      assert.equal(new Set(layers.map(({ digest }) => digest)).size, 1)
      assert.equal(readdirSync(join(cache, 'shardnet/image/layers')).length, 1)
    } finally {
      if (before === undefined) delete process.env['XDG_CACHE_HOME']
      else process.env['XDG_CACHE_HOME'] = before
      rmSync(cache, { recursive: true })
    }
  })

  test('are in the archive, whose only name is that of the image', async () => {
    const platform = parsePlatform('linux/arm64')
    const identity = { platform, version: '1', revision: '', command: [], words: [] }
    const image = imageOf([await layerOf(files)], identity)
    const folder = unpacked(await archiveOf([image], 'localhost/shardnet:1'))
    try {
      const [named, ...others] = json(folder, 'index.json').manifests ?? []
      assert.equal(others.length, 0)
      assert.equal(named?.annotations?.['io.containerd.image.name'], 'localhost/shardnet:1')
      assert.equal(named?.digest, image.manifest.digest)
      assert.deepEqual(named?.platform, { architecture: 'arm64', os: 'linux', variant: 'v8' })
      const manifest = json(folder, blobPath(named?.digest))
      assert.equal(json(folder, blobPath(manifest.config?.digest)).architecture, 'arm64')
      assert.equal(manifest.layers?.length, 1)
      for (const layer of manifest.layers ?? []) readFileSync(join(folder, blobPath(layer.digest)))
    } finally {
      rmSync(folder, { recursive: true })
    }
  })

  test('of several platforms are below one index, which has the name', async () => {
    const layers = [await layerOf(files)]
    const identity = { version: '1', revision: '', command: [], words: [] }
    const images = PLATFORMS.map((platform) => imageOf(layers, { ...identity, platform }))
    const folder = unpacked(await archiveOf(images, 'localhost/shardnet:1'))
    try {
      const [named, ...others] = json(folder, 'index.json').manifests ?? []
      assert.equal(others.length, 0)
      assert.equal(named?.annotations?.['io.containerd.image.name'], 'localhost/shardnet:1')
      const found = json(folder, blobPath(named?.digest)).manifests?.map(({ digest, platform }) => {
        const { config } = json(folder, blobPath(digest))
        return `${platform?.architecture} ${json(folder, blobPath(config?.digest)).architecture}`
      })
      assert.deepEqual(found, ['amd64 amd64', 'arm64 arm64'])
    } finally {
      rmSync(folder, { recursive: true })
    }
  })
})

test('a platform that no image can be made for is refused in one sentence', () => {
  for (const { name } of PLATFORMS) assert.equal(parsePlatform(name).name, name)
  for (const text of ['', 'arm64', 'linux/riscv64', 'windows/amd64', 'linux/amd64,linux/arm64'])
    assert.throws(() => parsePlatform(text), {
      name: 'ImageError',
      message: `--platform: expected linux/amd64 or linux/arm64, got '${text}'`,
    })
})

/** The layout of the OCI image specification, as far as these tests read it. */
interface Layout {
  readonly architecture?: string
  readonly config?: { readonly digest: string }
  readonly layers?: readonly { readonly digest: string }[]
  readonly manifests?: readonly {
    readonly digest: string
    readonly platform?: { readonly architecture: string }
    readonly annotations?: Readonly<Record<string, string>>
  }[]
}

function json(folder: string, path: string): Layout {
  return JSON.parse(readFileSync(join(folder, path), 'utf8')) as Layout
}

function blobPath(digest = ''): string {
  return `blobs/${digest.replace(':', '/')}`
}
