const TIMEOUT_MS = 20_000

/**
 * Sends one HTTP request and resolves with the text of its answer. It follows no redirect, which
 * could take credentials in the body to another host.
 * @throws an error that names the host, unless the status is 200.
 */
export async function fetchText(url: URL, request: RequestInit = {}): Promise<string> {
  const signal = AbortSignal.timeout(TIMEOUT_MS)
  const answer = await fetch(url, { ...request, redirect: 'manual', signal }).catch(
    (error: Error) => {
      const { message } = error.cause instanceof Error ? error.cause : error
      throw new Error(`${url.host} does not answer: ${message || error.message}`)
    },
  )
  if (answer.status !== 200) throw new Error(`${url.host} answers ${answer.status}`)
  return answer.text()
}
