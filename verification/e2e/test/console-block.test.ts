import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { formOf, typedIn, withTyped } from '../docs/console-block.ts'

const PAGE = `# Page

## One

\`\`\`console
$ other
answer
\`\`\`

## Two

Text.

\`\`\`console
$ kubectl get tn
NAME   READY   AGE
demo   8/8     16s

$ kubectl delete tn demo
deleted
\`\`\`

More.
`

test('a page shows commands with their answers, and takes others in their place', () => {
  const typed = typedIn(PAGE, 'Two')
  assert.deepEqual(typed, [
    { command: 'kubectl get tn', answer: 'NAME   READY   AGE\ndemo   8/8     16s' },
    { command: 'kubectl delete tn demo', answer: 'deleted' },
  ])
  assert.equal(withTyped(PAGE, 'Two', typed), PAGE)
  const changed = withTyped(PAGE, 'Two', [{ command: 'kubectl version', answer: 'v1\n' }])
  assert.deepEqual(typedIn(changed, 'Two'), [{ command: 'kubectl version', answer: 'v1' }])
  assert.deepEqual(typedIn(changed, 'One'), typedIn(PAGE, 'One'))
  assert.throws(() => typedIn(PAGE, 'Three'), /no console block below "Three"/)
})

test('the comparison of output ignores figures and column widths, but not words or lines', () => {
  const seen = 'NAME   READY   P99   AGE\ndemo   8/8           16s\n'
  const later = 'NAME    READY   P99     AGE\ndemo    8/8     120ms   1m16s'
  assert.equal(formOf(seen), formOf(later))
  assert.notEqual(formOf(seen), formOf(later.replace('demo', 'other')))
  assert.notEqual(formOf(seen), formOf(`${later}\nmore`))
})

test('the README reshards with commands that the step pods:reshard types, in their order', async () => {
  const commandsOf = async (file: string, heading: string) => {
    const page = await readFile(join(import.meta.dirname, '../../..', file), 'utf8')
    return typedIn(page, heading).map(({ command }) => command)
  }
  const printed = await commandsOf('README.md', 'Change the number of shards')
  const typed = await commandsOf('docs/how-to/kubernetes.md', 'Resharding')
  assert.ok(printed.some((command) => command.startsWith('kubectl scale')))
  let at = 0
  for (const command of printed) {
    at = typed.indexOf(command, at) + 1
    assert.ok(at > 0, command)
  }
})
