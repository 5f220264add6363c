#!/usr/bin/env bash
# classic-level 3.0.0: a database opens without an error although writes in the middle of its
# history are gone, so its content is no state that it ever had. That happens in two ways. After
# one changed byte in the write-ahead log, the writes around it are dropped and later ones are
# kept. And without the file CURRENT, the default `createIfMissing` starts a new database that
# forgets the tables and adopts the old log. The binding has no option for LevelDB's paranoid checks.
#
# Output seen, with the keys that are left of 0 to 7:
#   one byte of the log changed: 0 1 2 5 6 7
#   CURRENT removed: 4 5 6 7
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . classic-level@3.0.0

cat > run.mjs <<'JS'
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { ClassicLevel } from 'classic-level'

const write = async (path, keys) => {
  const db = new ClassicLevel(path)
  for (const key of keys) await db.put(key, 'v'.repeat(20_000))
  await db.close()
}
const show = async (name, path) => {
  const db = new ClassicLevel(path)
  console.log(`${name}: ${(await db.keys().all()).join(' ')}`)
  await db.close()
}
await write('a', '01234567')
const log = `a/${readdirSync('a').find((name) => name.endsWith('.log'))}`
writeFileSync(log, readFileSync(log).fill(1, 70_000, 70_001))
await show('one byte of the log changed', 'a')

await write('b', '0123')
await write('b', '4567')
rmSync('b/CURRENT')
await show('CURRENT removed', 'b')
JS

node run.mjs | tee seen
diff seen - <<'OUT'
one byte of the log changed: 0 1 2 5 6 7
CURRENT removed: 4 5 6 7
OUT
