import assert from 'node:assert/strict'
import { test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { Planner } from '../src/drivers/shardnet/planner.ts'
import { listWorkloadRows } from '../src/result/workload-text.ts'
import { AccountLayout } from '../src/workload/account-layout.ts'
import { ArrivalsSpec } from '../src/workload/arrivals/arrivals.ts'
import { resolvePlannedLoad, findWorkloadMismatches } from '../src/workload/planned-load.ts'
import { createDraftSource, type Workload, WorkloadSpec } from '../src/workload/workload.ts'
import { exampleResult } from './example-result.ts'

const [A, B, C] = ['a', 'b', 'c'].map((digit) => `0x${digit.repeat(40)}`)

/** Plans a schedule of ten transfers in a second, from files that arrive in small chunks. */
function planned(texts: readonly (string | Uint8Array)[], fields: object = {}) {
  const files = texts.map((_, index) => `${index}.csv`)
  const workload = WorkloadSpec.parse({ profile: 'replay', files, ...fields })
  const arrivals = ArrivalsSpec.parse({ process: 'constant', schedule: [{ rate: 10, for: '1s' }] })
  return resolvePlannedLoad({ workload, arrivals }, function* (file) {
    const bytes = Buffer.from(texts[files.indexOf(file)] ?? '')
    for (let at = 0; at < bytes.length; at += 50) yield bytes.subarray(at, at + 50)
  })
}

const replayOf = (...given: Parameters<typeof planned>) =>
  planned(...given).workload.replay ?? assert.fail()

function drawn(workload: Workload, shards: number, count: number): string[] {
  const source = createDraftSource(workload, { shards, accountsPerShard: 100 })
  return Array.from({ length: count }, () => {
    const { payerShard, payerIndex, payeeShard, payeeIndex } = source.next(0)
    return `${payerShard}/${payerIndex} ${payeeShard}/${payeeIndex}`
  })
}

const XBLOCK = `7,1600000000,0x01,${A},${B},None,0,0,20000000000000000000,21000,1,21000,0x,None
7,1600000000,0x02,${A},None,${C},0,0,0,90000,1,90000,0x6060,None
7,1600000000,0x03,${A},${C},None,0,1,5,90000,1,90000,0xa9059cbb,None
8,1600000013,0x04,${A},${C},None,0,0,0,21000,1,21000,0x,None
8,1600000013,0x05,${A},${A},None,0,0,5,21000,1,21000,0x,None
8,1600000013,0x06,${C},${A?.toUpperCase()},None,0,0,1e+18,21000,1,21000,0x,None
`
const FORMATS = {
  XBlock: `blockNumber,timestamp,transactionHash,from,to,toCreate,fromIsContract,toIsContract,value,gasLimit,gasPrice,gasUsed,callingFunction,isError\n${XBLOCK}`,
  'BlockEmulator without a header': XBLOCK,
  'BlockEmulator with a blank header': `,,,,,,,,,,,,,\n${XBLOCK}`,
  'ethereum-etl': `hash,nonce,block_hash,block_number,transaction_index,from_address,to_address,value,gas,gas_price,input,blob_versioned_hashes\r
0x06,0,0x08,8,0,${C},${A},1,21000,1,0x,\r
0x02,1,0x07,7,1,${A},,0,90000,1,0x6060,\r
0x03,2,0x07,7,2,${A},${C},5,90000,1,0x${'ab'.repeat(2_000)},"0x01,0x02"\r
0x04,3,0x08,8,1,${A},${C},0,21000,1,0x,\r
0x05,4,0x08,8,2,${A},${A},5,21000,1,0x,\r
0x01,0,0x07,7,300,${A},${B},20000000000000000000,21000,1,0x,\r
`,
  BigQuery: `\u{feff}"value","block_timestamp","to_address","from_address","input"
2.5,2020-09-13 12:26:40 UTC,"${B}","${A}",0x
0,2020-09-13 12:26:40 UTC,,${A},0x6060
5,2020-09-13 12:26:40 UTC,${C},${A},0xa9059cbb

0,2020-09-13 12:26:53 UTC,${C},${A},0x
5,2020-09-13 12:26:53 UTC,${A},${A},0x
1,2020-09-13 12:26:53 UTC,${A},${C},0x`,
  Dune: `block_number,value,index,success,from,to,data
8,1,0,true,${C},${A},0x
7,2,0,true,${A},${B},0x
7,0,1,true,${A},,0x6060
7,5,2,true,${A},${C},0x3593564c
8,0,1,true,${A},${C},0x
8,5,2,true,${A},${A},0x
`,
  cryo: `block_number,transaction_index,from_address,to_address,value_binary,value_string,value_f64,n_input_bytes
7,0,${A},${B},0x02,2,2.0,0
7,1,${A},,0x00,0,0.0,2
7,2,${A},${C},0x05,5,5.0,4
8,0,${A},${C},0x00,0,0.0,0
8,1,${A},${A},0x05,5,5.0,0
8,2,${C},${A},0x01,1,1.0,0
`,
}

for (const [format, text] of Object.entries(FORMATS)) {
  test(`${format}: plain transfers are taken in order, and other rows are counted`, () => {
    const { pairs, facts } = replayOf([text])
    assert.deepEqual([...pairs], [0, 1, 2, 0])
    const skipped = { noAddress: 1, contractCall: 1, noValue: 1, toItself: 1 }
    const counts = { rowsRead: 6, transfers: 2, accounts: 3 }
    assert.partialDeepStrictEqual(facts, { ...counts, skipped, hasMore: false })
  })
}

/** Each has two payments, two rows that failed, and one call with a value that is no payment. */
const WITH_FAILURES = {
  'traces of ethereum-etl': `block_number,transaction_index,from_address,to_address,value,input,trace_type,call_type,trace_address,error,status
7,0,${A},${B},5,0x,call,call,,,1
7,0,${B},${C},5,0x,call,delegatecall,0,,1
7,1,${B},${C},5,0x,call,call,,Out of gas,0
7,1,${C},${B},5,0x,call,call,"0,1",,0
7,2,${C},${A},5,,suicide,,0,,
`,
  'traces of cryo, where only the outer call has the error': `action_from,action_to,action_value,action_input,action_call_type,trace_address,transaction_index,block_number,error
${A},${B},5,0x,call,,0,7,
${B},${C},5,0x,call_code,0,0,7,
${B},${C},5,0x,call,1,0,7,Reverted
${C},${B},5,0x,call,1_0,0,7,
${C},${A},5,0x,call,10,0,7,
`,
  'traces of Dune': `block_number,tx_index,from,to,value,success,tx_success,type,call_type,error,input
7.0,0.0,${A},${B},5,true,true,call,call,,0x
7.0,0.0,${B},${C},5,true,true,call,delegatecall,,0x
7.0,0.0,${B},${C},5,false,true,call,call,Reverted,0x
7.0,1.0,${C},${B},5,true,false,call,call,,0x
7.0,2.0,${C},${A},5,true,true,call,call,,0x
`,
  'an address on Etherscan': `"From","To","Value_IN(ETH)","Value_OUT(ETH)","Status","ErrCode","Method"
"${A}","${B}","0","0.5","","","Transfer"
"${A}","${C}","0","0.5","","","Deposit"
"${A}","${C}","0","0.5","Error(0)","Out of gas","Transfer"
"${B}","${A}","0.5","0","Error(0)","Reverted","Transfer"
"${C}","${A}","0.5","0","","","Transfer"
`,
  'internal transactions on Etherscan': `ParentTxFrom,From,TxTo,Value_IN(BNB),Value_OUT(BNB),Status,ErrCode,Type
${C},${A},${B},0,2,0,,call,
${C},${A},${C},0,2,0,,delegatecall,
${C},${A},${C},0,2,1,Out of gas,call,
${C},${B},${A},2,0,1,Reverted,call,
${C},${C},${A},2,0,0,,call,
`,
  'a page of Etherscan': `Status,Method,From,From_Nametag,To,Amount,Value (USD)
Success,Transfer,${A},,${B},"1,200.5 ETH",$9.00
Success,Swap,${A},,${C},1 ETH,$1.00
Fail,Transfer,${A},,${C},1 ETH,$1.00
Error in Main Txn,Transfer,${B},,${C},1 ETH,$1.00
Success,Transfer,${C},An exchange,${A},0.001 ETH,$0.00
`,
}

for (const [format, text] of Object.entries(WITH_FAILURES)) {
  test(`${format}: a row that moved no money is skipped and counted`, () => {
    const { pairs, facts } = replayOf([text])
    assert.deepEqual([...pairs], [0, 1, 2, 0])
    assert.partialDeepStrictEqual(facts?.skipped, { contractCall: 1, failed: 2 })
  })
}

test('an amount of zero is recognised however it is written', () => {
  const rows = ['0', '0.00', '0e0', '0x00', '0 ETH', '0.01', '0x10'].map((cell) => `a,b,${cell}\n`)
  const { facts } = replayOf([`from,to,value\n${rows.join('')}`])
  assert.partialDeepStrictEqual(facts, { transfers: 2, skipped: { noValue: 5 } })
})

test('parts may be in gzip, lack their header, or be joined with it', () => {
  const header = 'to,from,input\n'
  const rows = `${A},${B},0x\n${A},${C},0x12\n`
  const whole = gzipSync(header + rows)
  for (const parts of [
    [whole, whole],
    [Buffer.concat([whole, whole])],
    [header + rows, rows],
    [header, '', header + rows + header + rows],
  ])
    assert.partialDeepStrictEqual(replayOf(parts).facts, { rowsRead: 4, transfers: 2, accounts: 2 })
})

test('a trace means the same however a spreadsheet or a shell saves it', () => {
  const text = `from,to,note,value\n${A},${B},x,1\n${B},${C},y,0\n${C},${A},z,1\n`
  const expected = replayOf([text])
  for (const variant of [
    ...[';', '\t', '|', ', '].map((separator) => text.replaceAll(',', separator)),
    ...['\r', '\r\n', '\n,,,\n'].map((end) => text.replaceAll('\n', end)),
    `Transfers of May, by block\n,,,\n${text}`,
    text.replace('x,', '"two\nlines",').replace('y,', 'a;b\tc,'),
    Buffer.from(`\u{feff}${text}`, 'utf16le'),
    gzipSync(Buffer.from(`\u{feff}${text}`, 'utf16le').swap16()),
    Buffer.from(text.replace('x,', 'café,'), 'latin1'),
  ])
    assert.deepEqual(replayOf([variant]), expected, String(variant))
})

test('a file in gzip is unpacked no further than it is read', () => {
  const member = gzipSync(`from,to\n${'a,b\n'.repeat(20_000)}`)
  const damaged = Buffer.concat([member, member, member.subarray(0, 30)])
  assert.partialDeepStrictEqual(replayOf([damaged]).facts, { transfers: 10, rowsRead: 11 })
  assert.throws(() => replayOf([damaged], { rows: 50_000 }), /a whole gzip file/)
})

test('gzip members are all read, wherever the chunks end', () => {
  const workload = WorkloadSpec.parse({ profile: 'replay', files: ['a.gz'], rows: 9 })
  const members = ['from,to\na,b\n', 'b,c\n', 'c,a\n'].map((text) => gzipSync(text))
  const load = resolvePlannedLoad({ workload, arrivals: ArrivalsSpec.parse({}) }, () => members)
  assert.equal(load.workload.replay?.facts?.transfers, 3)
})

test('contracts are skipped however a table spells yes and no', () => {
  const rows = ['1', '1.0', 'true', 'True', '0', '0.0', 'False', ''].map((cell) => `a,b,${cell}\n`)
  const { facts } = replayOf([`from,to,toIsContract\n${rows.join('')}`])
  assert.partialDeepStrictEqual(facts, { transfers: 4, skipped: { contractCall: 4 } })
})

test('files without an order are read no further than the schedule or `rows` needs', () => {
  const text = `from,to\n${'a,b\n'.repeat(500)}`
  assert.partialDeepStrictEqual(replayOf([text]).facts, { transfers: 10, rowsRead: 11 })
  assert.partialDeepStrictEqual(replayOf([text], { rows: 3 }).facts, {
    transfers: 3,
    hasMore: true,
  })
})

test('the earliest transfers of all files are taken, however they are shuffled', () => {
  const rows = Array.from({ length: 101 }, (_, i) => (i * 37 + 11) % 101).map(
    (block) => `${block},0,a,b,${block},0\n`,
  )
  const header = 'block_number,transaction_index,from,to,fromShard,toShard\n'
  const texts = [rows.slice(0, 50), rows.slice(50)].map((part) => header + part.join(''))
  const payers = drawn(planned(texts, { rows: 4 }).workload, 101, 5).map((pair) => pair[0])
  assert.deepEqual(payers, ['0', '1', '2', '3', '0'])
})

test('each address has one account of its own, in a shard that the seed chooses', () => {
  const text = `from,to\n${Array.from({ length: 80 }, (_, i) => `a${i},b\n`).join('')}`
  const pairsOf = (seed: number) => drawn(planned([text], { rows: 80, seed }).workload, 4, 80)
  const accounts = new Set(pairsOf(1).flatMap((pair) => pair.split(' ')))
  assert.equal(accounts.size, 81)
  assert.equal(new Set([...accounts].map((account) => account[0])).size, 4)
  assert.notDeepEqual(pairsOf(1), pairsOf(2))
})

test('the placement of a file is kept, and must fit the shards and accounts of the testnet', () => {
  const { workload } = planned(['from,to,fromShard,toShard\na,b,1,0\nc,a,1,1\na,b,2,0\n'])
  assert.deepEqual(drawn(workload, 3, 3), ['1/0 0/0', '1/1 1/0', '2/0 0/0'])
  // Before the third transfer, the first address moves to a fourth account.
  assert.deepEqual(workload.replay?.moves, Uint32Array.of(2, 0, 3))
  const problemsIn = (shards: number, accountsPerShard: number) =>
    findWorkloadMismatches(workload, { shards, accountsPerShard }).map(
      (p) => `${p.path}: ${p.expected}`,
    )
  assert.deepEqual(problemsIn(3, 2), [])
  assert.match(problemsIn(2, 2).join(), /^0.csv:4: column 3 \(fromShard\): .* from 0 to 1$/)
  assert.match(problemsIn(3, 1).join(), /^spec.genesis.accountsPerShard: at least 2 /)
})

test('recorded times count from the first transfer, replace the rate, and end with the schedule', () => {
  const rows = Array.from({ length: 30 }, (_, i) => `${1.7e12 + i * 50},a,b\n`)
  const { arrivals, workload } = planned([`timeMs,from,to\n${rows.join('')}`])
  const timesMs = Float64Array.from({ length: 21 }, (_, i) => i * 50)
  assert.deepEqual(arrivals, { process: 'recorded', schedule: [], timesMs })
  assert.equal(workload.replay?.facts?.hasMore, true)
})

test('errors name the file, the line and the column', () => {
  for (const [texts, message] of [
    [['payer,payee\na,b\n'], /^0.csv:1: expected a CSV header with the columns from and to/],
    [['from,to,toShard\n'], /^0.csv:1: expected both of the columns/],
    [['from,to,value\n\na,b,-1\nx,b,1\n'], /^0.csv:3: column 3 \(value\).*\n0.csv:4: column 1 /],
    [['from,to\na,b\n', 'from,to\na\n'], /^1.csv:2: column 2 \(to\).* a line that ends before it$/],
    [['from,to,timeMs\na,b,5\na,b,4\n'], /^0.csv:3: column 3 \(timeMs\): expected 5 or later/],
    [['from,to\na,b\n', 'from,to,timeMs\n'], /^1.csv:1: expected the optional columns of 0.csv/],
    [['from,to,input\na,b,0x\n', 'from,to\n'], /^1.csv:1: expected the optional columns of 0.csv/],
    [['from,to,input\na,b\n'], /^0.csv:2: column 3 \(input\).* a line that ends before it$/],
    [[`0x1,0,0x7,7,0,${A},${B},1,21000,1,0x\n`], /^0.csv:1: expected a CSV header/],
    [['from,to,status\na,b,pending\n'], /^0.csv:2: column 3 \(status\): expected 1, true or/],
    [[`${A},${B}\nfrom,to\n${A},${C}\n`], /^0.csv:1: expected a CSV header/],
    [['Title\n\nfrom;to\na;b\nx;b\n'], /^0.csv:5: column 1 \(from\)/],
    [[gzipSync('from,to\na,b\n').fill(0, 22, 26)], /^0.csv: expected a whole gzip file/],
    [['{"from": "a", "to": "b"}\n'], /^0.csv: expected CSV, got JSON$/],
    [['PAR1'], /^0.csv: .* got a Parquet file$/],
    [[gzipSync('from,to\na,b\n').subarray(0, -6)], /^0.csv: expected a whole gzip file/],
    [['from,to\n"a,b\n'], /^0.csv:2: expected quotes around whole cells/],
    [
      ['from,to\na,None\n'],
      /^0.csv: expected a transfer .* only 1 without payer or payee of 1 rows read$/,
    ],
    [[`from,to\n${'x,b\n'.repeat(50)}`], /^(?:.*\n){9}0.csv:11: .*$/],
  ] as const)
    assert.throws(() => planned(texts), { name: 'WorkloadError', message })
})

test('a hot payer is substituted beyond its 64 nonces, which counts only within the schedule', () => {
  const layout = new AccountLayout({ shards: 1, accounts: { shards: 1, perShard: 10 } })
  let ms = 0
  const options = { nextMs: () => ms++, endMs: 70 }
  const planner = new Planner(planned(['from,to\na,b\n']).workload, layout, options)
  planner.plan(100, [0])
  assert.equal(planner.substitutions, 6)
})

test('a summary says what was skipped, repeated and substituted', () => {
  const result = exampleResult()
  assert.deepEqual(listWorkloadRows(result), [])
  result.configuration.workload.replay = replayOf([XBLOCK]).facts
  result.counts.scheduled = 200
  result.generator.substitutions = 30
  const text = listWorkloadRows(result).join('\n')
  assert.match(text, /Replayed,all 2 transfers between 3 accounts, .* 100 times over to send 200\n/)
  assert.match(text, /Skipped,1 without payer or payee, 1 contract calls, .* of 6 rows read\n/)
  assert.match(text, /Substituted,30 payers \(15.0 %\)/)
  result.configuration.workload.replay = replayOf(['To,From,index\na,b,0\nb,a,1']).facts
  assert.match(
    listWorkloadRows(result).join('\n'),
    /Columns,From, To; none has call data.* none has the value/,
  )
  result.counts.scheduled = 1
  assert.match(listWorkloadRows(result).join('\n'), /all 2 transfers .* of which 1 were sent\n/)
})
