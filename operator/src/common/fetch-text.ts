import { request, type RequestOptions } from 'node:http'

const ANSWER_BYTES_MAX = 4 * 2 ** 20

/**
 * The body of a pod's answer to an HTTP GET, whatever its status. It follows no redirect.
 * @throws Error if the request fails, is aborted, or gets more than 4 MiB.
 */
export function fetchText(target: RequestOptions, signal: AbortSignal): Promise<string> {
  return new Promise((resolve, reject) => {
    const sent = request({ ...target, signal }, (response) => {
      let text = ''
      response.setEncoding('utf8')
      response.on('data', (part: string) => {
        text += part
        if (text.length > ANSWER_BYTES_MAX) response.destroy(new Error('the answer is too long'))
      })
      response.once('end', () => resolve(text))
      response.once('error', reject)
    })
    sent.once('error', reject)
    sent.end()
  })
}
