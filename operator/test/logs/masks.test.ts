import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { test } from 'node:test'
import { exampleResult } from '@shardnet/load-generator/testing'
import { Masks } from '../../src/logs/masks.ts'

const maskScript = (start: string, output: string) =>
  new Masks([{ spec: { program: { start } } }]).maskText(output)

const VARIABLES = {
  A: 'pass "wörd"',
  B: 'pass "wörd" and more',
  PIN: 'hunter2',
  URL: 'https://node.example/v3/0123456789abcdef',
  PEM: 'first line\n  second line\n',
  CHAIN: 'shardnet',
  LEVEL: '1',
  BUG: 'restart',
}
const ofVariables = new Masks([{ spec: { program: { env: VARIABLES } } }])

test('a mask takes the bytes of its text, however that is spelled, and leaves all others', () => {
  const masks = {
    'pass "wörd" and more': '$B*******************',
    '{"a":"pass \\"wörd\\""}': '{"a":"$A************"}',
    '?a=pass%20%22w%C3%B6rd%22': '?a=$A********************',
    'hunter2!': '$PIN***!',
    'no key 0123456789abcdef': 'no key $URL************',
    'second line': '$PEM*******',
    '# shardnet: 1 restart of shardnet': '# shardnet: 1 restart of $CHAIN**',
  }
  assert.deepEqual(Object.keys(masks).map(ofVariables.maskText), Object.values(masks))
  const log = (text: string) => Buffer.from(`\u00FF${text}\u00C3`, 'latin1')
  assert.deepEqual(ofVariables.maskBytes(log('hunter2')), log('$PIN***'))
})

test('a result is masked where it quotes, and keeps its other fields', () => {
  const resultWith = (text: string) => {
    const { verdict, ...rest } = exampleResult()
    const criteria = [{ name: 'check', expected: '', measured: text, outcome: 'missed' as const }]
    const quotes = [{ validators: ['0'], file: 'a.log', line: 1, text }]
    const counts = { held: 0, broken: 1, undecided: 0, contention: 0 }
    return {
      ...rest,
      name: 'shardnet',
      verdict: { ...verdict, reasons: [text], notes: [text], criteria, quotes },
      scenario: { name: 'a', invariant: '', outcome: 'broken' as const, ...counts, example: text },
    }
  }
  assert.deepEqual(ofVariables.maskResult(resultWith('hunter2')), resultWith('$PIN***'))
})

test('the masks of one testnet do not apply to another', () => {
  assert.equal(maskScript('exec node', 'hunter2'), 'hunter2')
})

test('a script with a very long line is masked', () => {
  const script = `echo '${randomBytes(45_000).toBase64().replaceAll('A', '"é ')}'`
  assert.match(maskScript(script, `+ ${script}`), /^\+ \*+$/)
})

test('a short password is masked wherever it is printed, if its place shows what it is', () => {
  const scripts = [
    'exec node --password WORD --home "$DIR"',
    'exec node --db.pass \\\n    "WORD" --home "$DIR"',
    "exec node --rpcpassword='WORD'",
    'PGPASSWORD=WORD exec node',
    'export API_KEY=WORD; exec node',
    'echo \'{"user": "a", "password": "WORD"}\' > config.json',
    'cat <<END\n  passphrase = "WORD"\nEND',
    'echo WORD > "$NET/password.txt"',
    'printf \'%s\\n\' "WORD" | node --password-stdin',
    'etcdctl --user root:WORD get a',
    'exec node --db postgres://chain:WORD@db:5432/chain',
    'git clone https://WORD@host/chain',
  ]
  for (const script of scripts)
    for (const word of ['swordfish', 'Tr0ub4dor!3', '12345678']) {
      const masked = maskScript(script.replace(/\bWORD/, word), `login with ${word} failed`)
      assert.equal(masked, `login with ${'*'.repeat(word.length)} failed`, script)
    }
  assert.equal(maskScript('node redis://:p%40ssword@db', 'as p@ssword'), 'as ********')
})

test('the other words of a script stay readable', () => {
  const script = `exec node --password /dev/null --password-file keys.json --token "$TOKEN_OF_A"
    --auth --log-level verbose1 --secret ./secret.txt --bypass firewall --key validator
    --use-token false --algo secp256k1 --rpc tcp://127.0.0.1:26657 --peer $NODE_NAME@10.0.0.1`
  for (const word of script.split(/\s+/)) assert.equal(maskScript(script, word), word)
})
