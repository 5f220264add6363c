import assert from 'node:assert/strict'
import { test } from 'node:test'
import { compareQuantities, quantityBytes } from '../../src/api/schema/quantity.ts'

/**
 * What kube-apiserver 1.31.4 and 1.36.1 store as a request of a StatefulSet's container. The suite
 * api-server asks a live one for many more.
 */
const STORED = [
  ['0.7', '700m'],
  ['0.35', '350m'],
  ['1.4Gi', '1503238553600m'],
  ['2.3Gi', '2469606195200m'],
  ['4.1G', '4100M'],
  ['8.3G', '8300M'],
  ['1.5Gi', '1536Mi'],
  ['1000m', '1'],
  [1_000, '1k'],
  ['0.0001', '1m'],
  ['1.0005Ki', '1024512m'],
  ['1.0001Ki', '1024103m'],
  ['1000T', '1P'],
  ['1024Ti', '1Pi'],
  ['9999999Ti', '9223372036854775807'],
] as const

test('a quantity equals what Kubernetes stores for it, and has the same bytes', () => {
  for (const [written, stored] of STORED) {
    assert.equal(compareQuantities(written, stored), 0, `${written} is ${stored}`)
    assert.equal(quantityBytes(written), quantityBytes(stored), `${written} in bytes`)
  }
  assert.equal(quantityBytes('8.3G'), 8_300_000_000)
  assert.equal(quantityBytes('1.4Gi'), 1_503_238_553)
})

test('quantities are ordered where floating-point numbers are equal', () => {
  assert.equal(compareQuantities('9007199254740993', '9007199254740992'), 1)
  assert.equal(compareQuantities('10Ti', '10995116277760001m'), -1)
})

test('parsed quantities are compared to a billionth, and stored ones to a thousandth', () => {
  assert.equal(compareQuantities('0.0001', '0.0002', 'parsed'), -1)
  assert.equal(compareQuantities('0.0001', '0.0002'), 0)
})

test('exponents, the suffix u and a trailing dot are parsed', () => {
  for (const other of ['1e3', '1E+3', '1000000e-3', '1000000000u', '1000.'])
    assert.equal(compareQuantities(other, '1k'), 0, other)
})
