/** Loaded by `--import`: appends each module and WebAssembly file of a thread to `LOADS_FILE`. */
import fs from 'node:fs'
import { registerHooks, syncBuiltinESMExports } from 'node:module'

const file = fs.openSync(String(process.env['LOADS_FILE']), 'a')
const { readFileSync } = fs

registerHooks({
  load(url, context, nextLoad) {
    fs.writeSync(file, `${url}\n`)
    return nextLoad(url, context)
  },
})
Object.assign(fs, {
  readFileSync(...given: Parameters<typeof readFileSync>) {
    const [path] = given
    if (String(path).endsWith('.wasm')) fs.writeSync(file, `${String(path)}\n`)
    return readFileSync(...given)
  },
})
syncBuiltinESMExports()
