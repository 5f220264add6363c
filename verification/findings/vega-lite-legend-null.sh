#!/usr/bin/env bash
# Vega-Lite's schema says of `legend`: "If `null`, the legend for the encoding channel will be removed." If two channels show the same field,
# `legend: null` on one of them removes the legend of the other too, without a warning. A copy of the field under another name keeps it.
#
# Seen with vega-lite 6.5.0, for lines with `color` and with `strokeDash: { legend: null }`: no legend with one field, and that of the colours with two.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init --yes >/dev/null
npm install --silent --ignore-scripts --no-audit --no-fund vega-lite@6.5.0 vega@6.4.0
seen=$(node --input-type=module 2>&1 <<'JS'
import { compile } from 'vega-lite'
const legendsWith = (field) =>
  compile({
    data: { values: [{ x: 1, y: 1, name: 'a', copy: 'a' }, { x: 2, y: 2, name: 'b', copy: 'b' }] },
    mark: 'line',
    encoding: {
      x: { field: 'x', type: 'quantitative' },
      y: { field: 'y', type: 'quantitative' },
      color: { field: 'name', type: 'nominal' },
      strokeDash: { field, type: 'nominal', legend: null },
    },
  }).spec.legends?.length ?? 0
console.log(`legends with one field: ${legendsWith('name')}, with two: ${legendsWith('copy')}`)
JS
)
echo "$seen"
expected='legends with one field: 0, with two: 1'
[[ "$seen" == "$expected" ]] || { echo "changed: expected $expected"; exit 1; }
