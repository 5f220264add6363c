import type { IncomingMessage } from 'node:http'

/** The body of an HTTP message, or why there is none: `gone` means that its connection closed. */
export type Body =
  | { readonly kind: 'body'; readonly bytes: Buffer }
  | { readonly kind: 'tooLarge' }
  | { readonly kind: 'gone' }

/**
 * Reads the body of a request or response, of at most `bytesMax` bytes. It holds at most twice the
 * bytes received, however the sender splits them, and nothing once it has resolved.
 */
export function readBody(message: IncomingMessage, bytesMax: number): Promise<Body> {
  const lengthMax = Number(message.headers['content-length'] ?? bytesMax)
  if (lengthMax > bytesMax) return Promise.resolve({ kind: 'tooLarge' })
  return new Promise((resolve) => {
    let buffer = Buffer.alloc(0)
    let length = 0
    // A list of the chunks would cost some 200 bytes for each, even for one of a single byte.
    const onData = (chunk: Uint8Array): void => {
      const end = length + chunk.length
      if (end > lengthMax) return settle({ kind: 'tooLarge' })
      if (end > buffer.length) buffer = Buffer.concat([buffer], Math.min(lengthMax, 2 * end))
      buffer.set(chunk, length)
      length = end
    }
    const onEnd = (): void => settle({ kind: 'body', bytes: buffer.subarray(0, length) })
    const onClose = (): void => settle({ kind: 'gone' })
    // An idle connection keeps its last message, and would keep the buffer through the listeners.
    const settle = (body: Body): void => {
      message.off('data', onData).off('end', onEnd).off('close', onClose)
      resolve(body)
    }
    message.on('data', onData).on('end', onEnd).on('close', onClose)
  })
}
