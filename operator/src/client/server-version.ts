import type { ApiClient } from './api-client.ts'
import { isApiError } from './api-error.ts'

/** The oldest Kubernetes 1 that knows all that is written, as `kubeVersion` of the chart says. */
export const MINOR_MIN = 31

/**
 * Why no operator can work with an API server, in one sentence; null when one can.
 * @throws {ApiError} when it does not answer, or not now.
 */
export async function versionProblem(client: ApiClient): Promise<string | null> {
  try {
    const text = await client.text({ verb: 'get', path: '/version' })
    return problemOfVersion(client.server, text)
  } catch (error) {
    if (isApiError(error, 404)) return noKubernetes(client.server)
    // A cluster may tell its version to nobody: what it lacks is told by the first refusal.
    if (isApiError(error, 403)) return null
    throw error
  }
}

/** Like `versionProblem`, from the body of `/version`. Pure. */
export function problemOfVersion(server: string, text: string): string | null {
  const version = versionIn(text)
  if (version === null) return noKubernetes(server)
  const [major, minor] = version
  if (major > 1 || (major === 1 && minor >= MINOR_MIN)) return null
  return `The API server at ${server} runs Kubernetes ${major}.${minor}: 1.${MINOR_MIN} or newer is needed.`
}

/** Parses the body of `/version`. A vendor's minor version may look like `31+`. */
function versionIn(text: string): readonly [major: number, minor: number] | null {
  try {
    const parsed: unknown = JSON.parse(text)
    if (typeof parsed !== 'object' || parsed === null) return null
    const numberOf = (name: string) => Number.parseInt(String(Reflect.get(parsed, name)), 10)
    const version = [numberOf('major'), numberOf('minor')] as const
    return version.every(Number.isInteger) ? version : null
  } catch {
    return null
  }
}

function noKubernetes(server: string): string {
  return `The server at ${server} is not a Kubernetes API server: it reports no version.`
}
