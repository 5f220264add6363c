import { type MessageStream, type Stream, StreamMessageEvent } from '@libp2p/interface'
import { mustHold } from '@shardnet/protocol/primitives'

type Bytes = StreamMessageEvent['data']

/** Parts of the library's streams and connections that are not in the contract. */
interface StreamInside extends Pick<Stream, 'readStatus' | 'writeStatus' | 'remoteWriteStatus'> {
  onData(bytes: Bytes): void
  sendData(data: unknown): { readonly canSendMore: boolean }
}

/**
 * Bytes that need not wait skip the read buffer. A stream that is paused, closing, without a
 * listener or has earlier bytes takes the library's way, with all of its bounds.
 */
export function receiveDirectly(stream: MessageStream): void {
  const inside = stream as unknown as StreamInside
  mustHold(typeof inside.onData === 'function', 'a stream has onData')
  const buffer = inside.onData.bind(stream)
  inside.onData = (bytes) => {
    const isFlowing = inside.readStatus === 'readable' && inside.remoteWriteStatus === 'writable'
    const isNext = stream.readBufferLength === 0 && stream.listenerCount('message') > 0
    if (!isFlowing || !isNext || bytes.byteLength === 0) return buffer(bytes)
    stream.dispatchEvent(new StreamMessageEvent(bytes))
  }
}

/**
 * The same for the write buffer. Only for connections that take an array whole, as TCP and Noise
 * do; a stream of the muxer takes what its window allows.
 * @param dataOf the bytes in the shape that the connection's `sendData` reads.
 */
export function sendDirectly(connection: MessageStream, dataOf: (bytes: Bytes) => unknown): void {
  const inside = connection as unknown as StreamInside
  mustHold(typeof inside.sendData === 'function', 'a connection has sendData')
  const buffer = connection.send.bind(connection)
  connection.send = (bytes) => {
    const isFlowing = inside.writeStatus === 'writable' && !connection.writableNeedsDrain
    if (!isFlowing || connection.writeBufferLength > 0 || bytes.byteLength === 0)
      return buffer(bytes)
    try {
      connection.writableNeedsDrain = !inside.sendData(dataOf(bytes)).canSendMore
      return !connection.writableNeedsDrain
    } catch (error) {
      connection.abort(error instanceof Error ? error : new Error('write failed', { cause: error }))
      throw error
    }
  }
}
