import { StreamClient, StreamError } from '../stream-client.ts'
import type { StreamHandlers, Target, ValidatorStream } from './stream.ts'

/** Opens a validator's WebSocket stream. Any failure results in one call of `onClosed`. */
export function openWebSocketStream(target: Target, handlers: StreamHandlers): ValidatorStream {
  const abort = new AbortController()
  let client: StreamClient | null = null
  let isClosed = false
  const close = (): void => {
    if (isClosed) return
    isClosed = true
    handlers.onClosed()
  }
  const onFrame: StreamHandlers['onFrame'] = (frame) => {
    if (!isClosed) handlers.onFrame(frame)
  }
  const open = async (): Promise<void> => {
    const listener = {
      onRefused: (refusals) => onFrame({ kind: 'refused', refusals }),
      onAcknowledged: (ranges) => onFrame({ kind: 'acknowledged', ranges }),
      onBusy: (range, retryAfterMs) => onFrame({ kind: 'busy', ...range, retryAfterMs }),
      onGrant: (total) => onFrame({ kind: 'grant', total }),
      onEvent: (event) => onFrame({ kind: 'event', event }),
      onEventDigest: (digest) => onFrame({ kind: 'eventDigest', ...digest }),
      onEventMissing: (height, lowestHeight) =>
        onFrame({ kind: 'eventMissing', height, lowestHeight }),
      onClose: close,
    } satisfies Parameters<typeof StreamClient.connect>[1]
    client = await StreamClient.connect(target.httpAddress, listener, { signal: abort.signal })
    onFrame(client.welcome)
  }
  open().catch((error: unknown) => {
    // No server, or another one, at this address: the link tries again. Anything else is a defect
    // of our own and must be seen.
    close()
    if (!(error instanceof StreamError)) throw error
  })
  return {
    subscribe: (detail, fromHeight) => client?.subscribe(detail, fromHeight),
    submit: (firstReference, transactions) => client?.submit(firstReference, transactions),
    requestEvent: (height) => client?.requestEvent(height),
    bufferedBytes: () => client?.bufferedBytes ?? 0,
    close: () => {
      abort.abort()
      client?.close()
      // A peer that has stopped answering does not confirm the closing either.
      close()
    },
  }
}
