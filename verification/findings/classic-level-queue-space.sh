#!/usr/bin/env bash
# classic-level 3.0.0: a database that appends large values under ascending keys and deletes the
# oldest, as a pruned block store does, keeps the deleted values on disk once the live ones exceed
# about 100 MB. Its compactions go on, but the space comes back only with `compactRange`.
#
# Output seen, with 1,200 MB written and 300 MB of them live:
#   left alone: more than twice the live data
#   after compactRange: less than twice the live data
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . classic-level@3.0.0

cat > run.mjs <<'JS'
import { randomBytes } from 'node:crypto'
import { readdirSync, statSync } from 'node:fs'
import { ClassicLevel } from 'classic-level'

const [WRITTEN, KEPT] = [2_400, 600]
const db = new ClassicLevel('db', { valueEncoding: 'buffer' })
const value = randomBytes(500_000)
const keyOf = (kind, number) => `${kind}/${String(number).padStart(6, '0')}`
const show = async (name) => {
  await db.close()
  const bytes = readdirSync('db').reduce((sum, file) => sum + statSync(`db/${file}`).size, 0)
  console.error(`${Math.round(bytes / 1e6)} MB`)
  console.log(`${name}: ${bytes > 2 * KEPT * value.length ? 'more' : 'less'} than twice the live data`)
  await db.open()
}
for (let number = 0; number < WRITTEN; number++) {
  await db.put(keyOf('block', number), value)
  if (number >= KEPT) await db.del(keyOf('block', number - KEPT))
}
await show('left alone')
await db.compactRange(keyOf('block', 0), keyOf('block', WRITTEN - KEPT))
await show('after compactRange')
JS

node run.mjs | tee seen
diff seen - <<'OUT'
left alone: more than twice the live data
after compactRange: less than twice the live data
OUT
