import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { parseDocuments } from '@shardnet/operator/api'
import { runHere } from '../run-here.ts'

const EXAMPLES = join(import.meta.dirname, '..', '..', '..', 'examples')

const listKinds = (text: string) => parseDocuments(text, '').map(({ document }) => document.kind)

test('config print prints the documents of every manifest among the examples', async (context) => {
  const files = globSync(join(EXAMPLES, '{,*/}*.yaml'))
  assert.ok(files.length > 10)
  // Other test files of this process have set it for themselves.
  const before = process.env['INIT_CWD']
  context.after(() => Object.assign(process.env, { INIT_CWD: before ?? process.cwd() }))
  for (const file of files) {
    const text = readFileSync(file, 'utf8')
    if (!/^apiVersion: shardnet\.dev/m.test(text)) continue
    // A manifest names its files from its own folder.
    process.env['INIT_CWD'] = dirname(file)
    const { code, output, errors } = await runHere(context, ['config', 'print', file])
    assert.equal(code, 0, `${file}: ${errors}`)
    for (const kind of listKinds(text)) assert.ok(listKinds(output).includes(kind), file)
  }
})

test('config print ignores no flag for a file without a Testnet', async (context) => {
  const words = ['config', 'print', join(EXAMPLES, 'loadtest.yaml'), '--shards', '3']
  const { code, errors } = await runHere(context, words)
  assert.match(`${code} ${errors}`, /^2 .*FILE: expected a Testnet/)
})
