/**
 * The rows in which the pieces of an audit list headers. A list is one text, because the operator
 * holds those of all pieces together, and an object for each header would take five times the room.
 */
import type { Hash } from '@shardnet/protocol/primitives'
import { decodeSignerBitmap, encodeSignerBitmap } from '@shardnet/protocol/wire'
import { computeFingerprint } from './fingerprint.ts'

/** A block in a view, with some of the validators that signed COMMIT for it. */
export interface SignedBlock {
  /** The result of {@link fingerprintBlock}. */
  readonly block: string
  /** The result of {@link packSigners}. */
  readonly signers: string
}

/** An imported header, with the signers of its certificates. */
export interface ImportedHeader extends SignedBlock {
  readonly height: number
  readonly view: number
  /** The fingerprint of its content if it may be a filler, and else empty. */
  readonly content: string
}

/** The fingerprint of what a COMMIT vote signs. */
export function fingerprintBlock(view: number, hash: Hash): string {
  return computeFingerprint(`${view} ${hash}`)
}

/** Encodes seats of a committee of `size` as a bitmap in base64. */
export function packSigners(signers: Iterable<number>, size: number): string {
  return Buffer.from(encodeSignerBitmap(signers, size)).toString('base64url')
}

/** Lists the seats that are in the packed `signers`, and not in the packed `others`. */
export function subtractSigners(signers: string, others: string): number[] {
  const excluded = Buffer.from(others, 'base64url')
  const rest = Buffer.from(signers, 'base64url').map((byte, at) => byte & ~(excluded[at] ?? 0))
  return decodeSignerBitmap(rest)
}

/** Encodes blocks with their signers as one text. */
export function encodeSignedBlocks(rows: readonly SignedBlock[]): string {
  return rows.map(({ block, signers }) => `${block} ${signers}`).join()
}

/** Decodes the text of {@link encodeSignedBlocks}. */
export function decodeSignedBlocks(text: string): SignedBlock[] {
  return splitRows(text).map(([block = '', signers = '']) => ({ block, signers }))
}

/** Encodes imported headers as one text. */
export function encodeImportedHeaders(rows: readonly ImportedHeader[]): string {
  return rows
    .map((one) => `${one.height} ${one.view} ${one.block} ${one.signers} ${one.content}`)
    .join()
}

/** Decodes the text of {@link encodeImportedHeaders}. */
export function decodeImportedHeaders(text: string): ImportedHeader[] {
  return splitRows(text).map(([height, view, block = '', signers = '', content = '']) => {
    return { height: Number(height), view: Number(view), block, signers, content }
  })
}

function splitRows(text: string): string[][] {
  return text === '' ? [] : text.split(',').map((row) => row.split(' '))
}
