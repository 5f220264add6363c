import assert from 'node:assert/strict'

/** Runs the Node of an image in its working folder; resolves with its output, unless it fails. */
export type NodeOfImage = (...words: readonly string[]) => Promise<string>

/** Each add-on does a piece of work, or is at least loaded. */
const USES_ADD_ONS = `
const { SecretKey, verify } = require('@chainsafe/blst')
const key = SecretKey.fromKeygen(Buffer.alloc(32, 1))
const message = Buffer.alloc(32, 2)
const hash = Buffer.from(require('@chainsafe/hashtree').hash(new Uint8Array(64)))
const kernel = { exports: {} }
if (process.arch === 'x64') process.dlopen(kernel, './native/addon/linux-x64.node')
const store = typeof require('classic-level').ClassicLevel
const isSigned = verify(message, key.toPublicKey(), key.sign(message))
console.log(process.arch, isSigned, hash.toString('hex', 0, 4), store, typeof kernel.exports.open?.(0))`

/** Asserts that the add-ons work and the validator loads. @param architecture as OCI names it */
export async function assertImageRuns(node: NodeOfImage, architecture: string): Promise<void> {
  const kernel = architecture === 'amd64' ? 'function' : 'undefined'
  const expected = `${architecture.replace('amd64', 'x64')} true f5a5fd42 function ${kernel}\n`
  assert.equal(await node('-e', USES_ADD_ONS), expected)
  await node('node/src/host/main.js', 'prepare')
}
