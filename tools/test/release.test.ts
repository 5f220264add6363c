import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, test, type TestContext } from 'node:test'
import { deliver, filesOf } from '../release/release-folder.ts'
import { type Flags, parseSettings } from '../release/settings.ts'
import { projectRoot } from '../run.ts'

describe('the settings of a release', () => {
  const settingsOf = (flags: Partial<Flags>) => parseSettings({ platform: 'linux/amd64', ...flags })

  test('name the image', () => {
    for (const [flags, name] of [
      [{}, 'localhost/shardnet'],
      [{ registry: 'localhost:5000' }, 'localhost:5000/shardnet'],
      [{ registry: 'ghcr.io', owner: 'a-team/images' }, 'ghcr.io/a-team/images/shardnet'],
    ] as const)
      assert.equal(settingsOf(flags).imageRepository, name)
    assert.equal(settingsOf({ version: '1.2.0-rc.1' }).version, '1.2.0-rc.1')
  })

  test('are refused by the name of their flag', () => {
    const refused: Record<keyof Flags, readonly string[]> = {
      version: ['v1.0.0', '1.0', '01.0.0', '1.0.0+1', '1.0.0-01', `1.0.0-${'a'.repeat(40)}`],
      registry: ['https://ghcr.io', 'ghcr.io/team', 'ghcr', 'GHCR.io', 'ghcr.io:'],
      owner: ['Team', '/team', 'team/', '..', 'a:b'],
      platform: ['arm64', 'linux/amd64,'],
      repository: ['team/shardnet', 'https://token@git.example/team'],
      'command-package': ['Shardnet', '@team', 'a/b'],
      'client-package': ['../client', 'shardnet'],
      'pulumi-package': ['../pulumi', 'shardnet'],
    }
    for (const [flag, values] of Object.entries(refused))
      for (const value of ['', 'a b', ...values])
        assert.throws(
          () => settingsOf({ registry: 'ghcr.io', [flag]: value }),
          { message: new RegExp(`^--${flag}: expected `) },
          `--${flag} ${value}`,
        )
  })

  test('that are wrong end the program with 2 before it writes', (context) => {
    const out = temporaryFolder(context)
    const words = [join(projectRoot, 'tools/release.ts'), '--out', out, '--owner', 'team']
    const { status, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' })
    assert.deepEqual([status, stderr], [2, '--owner: expected --registry beside it\n'])
    assert.deepEqual(readdirSync(out), [])
  })
})

describe('the folder of a release', () => {
  function folders(context: TestContext) {
    const root = temporaryFolder(context)
    const out = join(root, 'out')
    const release = (version: string): void => {
      for (const name of filesOf(version).all) writeFileSync(join(root, name), `${name} ${version}`)
      deliver(root, out, version)
    }
    const contents = () =>
      Object.fromEntries(readdirSync(out).map((name) => [name, readFileSync(join(out, name))]))
    return { out, release, contents }
  }

  test('has every example that the README and the Kubernetes how-to create', () => {
    for (const page of ['README.md', 'docs/how-to/kubernetes.md']) {
      const text = readFileSync(join(projectRoot, page), 'utf8')
      for (const name of text.match(/(?<=kubectl .*-f )[^\s`]+/g) ?? assert.fail(page))
        assert.ok(filesOf('1.0.0').all.includes(name), `${name} of ${page}`)
    }
  })

  test('loses the files of an earlier one, and keeps all others', (context) => {
    const { out, release, contents } = folders(context)
    release('1.0.0')
    const own = ['notes.txt', 'shardnet-0.9.0.tgz', 'shardnet-crds-1.0.0.tgz']
    for (const name of own) writeFileSync(join(out, name), 'mine')
    const formatSum = (name: string) =>
      `${hash('sha256', readFileSync(join(out, name)))}  ${name}\n`
    writeFileSync(join(out, 'SHA256SUMS'), formatSum('notes.txt'), { flag: 'a' })
    release('1.1.0')
    const expected = [...filesOf('1.1.0').all, 'SHA256SUMS', ...own]
    assert.deepEqual(Object.keys(contents()).sort(), expected.sort())
    const sums = readFileSync(join(out, 'SHA256SUMS'), 'utf8')
    assert.equal(sums, filesOf('1.1.0').all.map(formatSum).join(''))
  })

  test('stays as it is when any file of that name is somebody else’s', (context) => {
    for (const name of [...filesOf('1.0.0').all, 'SHA256SUMS'])
      for (const hadRelease of [false, true]) {
        const { out, release, contents } = folders(context)
        if (hadRelease) release('1.0.0')
        else mkdirSync(out)
        writeFileSync(join(out, name), 'mine')
        const before = contents()
        assert.throws(() => release('1.0.0'), { message: new RegExp(`^--out: .* ${name},`) })
        assert.deepEqual(contents(), before)
      }
  })
})

function temporaryFolder(context: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-release-'))
  context.after(() => rmSync(folder, { recursive: true }))
  return folder
}
