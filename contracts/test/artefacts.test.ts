import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { test } from 'node:test'
import type { Artefact } from '../compile.ts'

/** The largest code that Ethereum deploys (EIP-170). solc only warns of more. */
const CODE_BYTES_MAX = 24_576

test('every contract is small enough to be deployed', () => {
  const folder = new URL('../generated/', import.meta.url)
  for (const file of readdirSync(folder)) {
    const { deployedBytecode }: Artefact = JSON.parse(readFileSync(new URL(file, folder), 'utf8'))
    const bytes = deployedBytecode.length / 2 - 1
    assert.ok(bytes > 0 && bytes <= CODE_BYTES_MAX, `${file} has ${bytes} bytes of code`)
  }
})
