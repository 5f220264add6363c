import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { commandsInPage } from '../docs/commands.ts'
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
  const pageOf = (file: string) => readFile(join(import.meta.dirname, '../../..', file), 'utf8')
  const all = commandsInPage(await pageOf('README.md')).filter((each) => each.startsWith('kubectl'))
  const printed = all.slice(all.indexOf('kubectl create -f testnet.yaml') + 1)
  const howTo = await pageOf('docs/how-to/kubernetes.md')
  const typed = typedIn(howTo, 'Resharding').map(({ command }) => command)
  assert.ok(printed.some((command) => command.startsWith('kubectl scale')))
  let at = 0
  for (const command of printed) {
    at = typed.indexOf(command, at) + 1
    assert.ok(at > 0, command)
  }
})
