/** An image in a registry. */
export interface Reference {
  /** With its port, as the image's name has it. */
  readonly host: string
  readonly path: string
  /** Its digest if the name has one, else its tag. */
  readonly version: string
}

export const DOCKER_HUB = 'docker.io'

/** Reads a name as container runtimes do: one whose first part is no host is on Docker Hub. */
export function parseReference(image: string): Reference {
  const [, name = '', tag, digest] = /^(.*?)(?::([^:/@]+))?(?:@(.+))?$/.exec(image) ?? []
  const [first = '', ...rest] = name.split('/')
  const isHost = rest.length > 0 && /[.:]|^localhost$/.test(first)
  const host = isHost ? first.replace(/^index\.(?=docker\.io$)/, '') : DOCKER_HUB
  const path = isHost ? rest.join('/') : name
  const isOfficial = host === DOCKER_HUB && !path.includes('/')
  return { host, path: isOfficial ? `library/${path}` : path, version: digest ?? tag ?? 'latest' }
}

/** Whether a host, with or without its port, is the machine itself. */
export function isLoopback(host: string): boolean {
  return /^(?:localhost|127(?:\.\d+){3})(?::\d+)?$/.test(host)
}
