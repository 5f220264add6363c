import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { projectRoot } from '../run.ts'
import { addOnsAmong, application } from './application-files.ts'
import { billOfMaterials } from './bill-of-materials.ts'
import type { ImageFile } from './image-file.ts'
import { platformOfMachine } from './platform.ts'
import { gatherRuntime, runtimeFiles } from './runtime-files.ts'

/** Every file of the image for one platform, by layer. */
export interface ImageContents {
  readonly runtime: readonly ImageFile[]
  readonly application: readonly ImageFile[]
  /** Among the application's files as well. */
  readonly bill: ImageFile
}

export async function imageContents(
  platform = platformOfMachine(),
  version = projectVersion(),
): Promise<ImageContents> {
  const { files, packages } = await application(platform, version)
  const runtime = gatherRuntime(platform, addOnsAmong(files))
  const bill = billOfMaterials({ version, packages, platform, runtime })
  return { runtime: runtimeFiles(runtime), application: [...files, bill], bill }
}

export function projectVersion(): string {
  const text = readFileSync(join(projectRoot, 'package.json'), 'utf8')
  return (JSON.parse(text) as { readonly version: string }).version
}
