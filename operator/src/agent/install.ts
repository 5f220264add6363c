import { must } from '@shardnet/protocol/primitives'
import { cpSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

/**
 * Copies the agent from shardnet's image into a folder, with Node, its libraries and their loader.
 * Started through that loader, it needs nothing of the image that mounts the folder.
 */
export function installAgent(folder: string): void {
  const mapped = readFileSync('/proc/self/maps', 'utf8').match(/\/\S+$/gm) ?? []
  const find = (name: RegExp): string =>
    must(
      mapped.find((path) => name.test(basename(path))),
      'Node is linked against glibc',
    )
  cpSync(find(/^ld-linux/), join(folder, 'loader'))
  cpSync(dirname(find(/^libc\.so/)), join(folder, 'lib'), { recursive: true })
  cpSync(process.execPath, join(folder, 'node'))
  cpSync('.', join(folder, 'app'), { recursive: true })
}
