import { join } from 'node:path'
import { packageFolder } from './npm-package.ts'
import type { Platform } from './platform.ts'

/** The image's Node. A test holds it to `.node-version`. */
export const NODE_VERSION = '26.15.1'

/** `npm view node-linux-ARCHITECTURE@VERSION dist.integrity` prints these. */
const INTEGRITY = {
  x64: 'sha512-82fwYN3CqtVzekJVN9X42nvUc15qwR7kfgT0+njmxH/edUbwyqicOE+8pZ0CMxFqb1lZRi6kUjpoN7JQ5fkmLQ==',
  arm64:
    'sha512-NK7EaNKQmgpHGI3bk48eZsXdgLUlg5Bj3kFw0xZqdDcNnZqlIZzcmUeR9NmMTIanFSIpVzrcTi9zOzfdFoyxFQ==',
} as const

/** Returns the path of the image's Node, which is fetched from npm into the user's cache once. */
export function fetchNode({ nodeArchitecture }: Platform): string {
  const entry = { version: NODE_VERSION, integrity: INTEGRITY[nodeArchitecture] }
  return join(packageFolder(`node_modules/node-linux-${nodeArchitecture}`, entry), 'bin', 'node')
}
