import { readdirSync } from 'node:fs'
import { compile, sourceOf } from './compile.ts'

/** The artefact of each contract that has the name of its file in `src`, such as `Gateway`. */
export async function generate() {
  const files = readdirSync(new URL('src', import.meta.url)).filter((file) => file.endsWith('.sol'))
  const artefacts = compile(Object.fromEntries(files.map((file) => [file, sourceOf(file)])))
  return Object.entries(artefacts)
    .filter(
      ([name, { bytecode }]) => files.includes(`${name.toLowerCase()}.sol`) && bytecode !== '0x',
    )
    .map(([name, artefact]) => ({
      path: `contracts/generated/${name.toLowerCase()}.json`,
      content: `${JSON.stringify(artefact)}\n`,
    }))
}
