import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as Rlp from 'ox/Rlp'
import { decodeReceipt, measureReceipt, sliceReceiptBloom } from '../src/evm/eth/decoding.ts'

const repeat = (byte: string, count: number) => `0x${byte.repeat(count)}` as const

test('a receipt is read whatever the lengths of its items, with and without a type', () => {
  const bloom = repeat('0f', 256)
  const datas = [0, 1, 2, 55, 56, 255, 256, 70_000].flatMap((length) =>
    ['00', '7f', '80', 'ff'].map((byte) => repeat(byte, length)),
  )
  const logs = datas.map((data, index) => ({
    address: repeat('c0', 20),
    topics: Array.from({ length: index % 5 }, () => repeat('01', 32)),
    data,
  }))
  for (const [type, status, gas, expected] of [
    [[], '0x', '0x7f', { status: '0x0', cumulativeGas: 127, logs: [] }],
    [[2], '0x01', '0x0100000000', { status: '0x1', cumulativeGas: 2 ** 32, logs }],
  ] as const) {
    const items = expected.logs.map(({ address, topics, data }) => [address, topics, data])
    const list = Rlp.fromHex([status, gas, bloom, items], { as: 'Bytes' })
    const receipt = Buffer.concat([Buffer.from(type), list])
    assert.deepEqual(decodeReceipt(receipt), expected)
    assert.equal(`0x${sliceReceiptBloom(receipt).toHex()}`, bloom)
    const { cumulativeGas } = expected
    assert.deepEqual(measureReceipt(receipt), { cumulativeGas, logs: items.length })
  }
})
