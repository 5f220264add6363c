import { isAbsolute, join, relative } from 'node:path'

/**
 * The way from the Pulumi project to a file of shardnet, given by its path from the root of the
 * clone or package. It goes into the state, and so has to hold on another machine.
 */
export function findShippedPath(path: string): string {
  const way = relative(process.cwd(), join(import.meta.dirname, '..', '..', '..', path))
  // Helm takes a path without a leading dot for the name of a repository.
  return way.startsWith('..') || isAbsolute(way) ? way : `./${way}`
}
