#!/usr/bin/env bash
# classic-level 3.0.0: a chained batch keeps a native copy of its data after `write()` and `close()`,
# until the garbage collector finalizes the object. V8 does not count that memory, so a program that
# makes little other garbage grows by most of what it writes. The array form frees its copy at once.
#
# Output seen, with 300 batches of 1 MB:
#   array: grew by less than 100 MB
#   chained: grew by more than 100 MB
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . classic-level@3.0.0

cat > run.mjs <<'JS'
import { ClassicLevel } from 'classic-level'

const form = process.argv[2]
const db = new ClassicLevel(form, { valueEncoding: 'buffer' })
await db.open()
const value = Buffer.alloc(1e6, 1)
const before = process.memoryUsage.rss()
let peak = before
for (let count = 0; count < 300; count++) {
  if (form === 'array') await db.batch([{ type: 'put', key: 'key', value }])
  else {
    const batch = db.batch().put('key', value)
    await batch.write()
    await batch.close()
  }
  peak = Math.max(peak, process.memoryUsage.rss())
}
console.error(`${Math.round((peak - before) / 1e6)} MB`)
console.log(`${form}: grew by ${peak - before > 100e6 ? 'more' : 'less'} than 100 MB`)
JS

for form in array chained; do node run.mjs $form; done | tee seen
diff seen - <<'OUT'
array: grew by less than 100 MB
chained: grew by more than 100 MB
OUT
