/**
 * An HTTP GET with a bound on the size of the answer, for pods whose answers are not trusted. The
 * hub reads an RPC node's report with it, and `UserCluster` reads from a pod through a
 * port-forward. This folder is the lowest level of the operator and imports none of the others.
 * `fetch-profile.ts` asks a validator for a CPU profile, and `error-message.ts` gives the text of
 * whatever was thrown.
 */
import { request, type RequestOptions } from 'node:http'

const ANSWER_BYTES_MAX = 4 * 2 ** 20

/**
 * Sends an HTTP GET to a pod and returns the response body, whatever its status. It follows no
 * redirect.
 * @throws Error if the request fails, is aborted, or gets more than 4 MiB.
 */
export async function fetchText(target: RequestOptions, signal: AbortSignal): Promise<string> {
  return (await fetchAnswer(target, signal, ANSWER_BYTES_MAX)).text
}

/** Does what {@link fetchText} does with another bound, and also returns the status. */
export function fetchAnswer(
  target: RequestOptions,
  signal: AbortSignal,
  bytesMax: number,
): Promise<{ readonly status: number; readonly text: string }> {
  return new Promise((resolve, reject) => {
    const sent = request({ ...target, signal }, (response) => {
      let text = ''
      response.setEncoding('utf8')
      response.on('data', (part: string) => {
        text += part
        if (text.length > bytesMax) response.destroy(new Error('the answer is too long'))
      })
      response.once('end', () => resolve({ status: response.statusCode ?? 0, text }))
      response.once('error', reject)
    })
    sent.once('error', reject)
    sent.end()
  })
}
