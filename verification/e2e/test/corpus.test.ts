import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { CORPUS_FOLDER, unpackArchive } from '../corpus/archive.ts'
import { checkArchive } from '../corpus/check.ts'
import { Expectation } from '../corpus/expectations.ts'
import { Workplace } from '../corpus/workplace.ts'

const ENDING = '.tar.zst'
const names = globSync(`*/*${ENDING}`, { cwd: CORPUS_FOLDER })
  .map((file) => file.slice(0, -ENDING.length))
  .toSorted()
assert.ok(names.length > 0, `${CORPUS_FOLDER} has no archive`)

// A testnet waits for its blocks much of the time.
describe('what a release stored opens in another folder', { concurrency: 3 }, () => {
  for (const name of names)
    test(name, async () => {
      const text = readFileSync(join(CORPUS_FOLDER, `${name}.expect.json`), 'utf8')
      await using place = new Workplace()
      unpackArchive(join(CORPUS_FOLDER, `${name}${ENDING}`), place.folder)
      await checkArchive(place, Expectation.parse(JSON.parse(text)))
    })
})
