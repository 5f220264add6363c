import type { Recording } from './recording.ts'
import { sections } from './sections.ts'

const INTRODUCTION = `# Benchmarks

<!-- Generated from verification/bench/results; do not edit. -->

Repeated measurements show median (range). "CPU µs" is the CPU time of all
validators of a shard for one transaction, and "MB" one validator's memory.
[Measure your own machine](../how-to/benchmark.md).`

const LIMITS = `## Limits

- Everything shares one machine, so links have no delay and more shards add no throughput.
- The recorded machine is virtual, and its speed varies by up to a factor of two within minutes.
  Figures of different tables are not comparable, and a figure without a range is rough.
- On x86-64, rates rest on the signature kernel's own
  [vector arithmetic](../../native/README.md#guards), which has had no outside review. The build
  \`native-portable\` uses only curve25519-dalek.
- Peak rates use presigned transfers. Signing on the same cores lowers them considerably.
- CometBFT runs \`kvstore\` and checks no transaction signatures, but answers each transaction over
  JSON-RPC. Its defaults cap it at 5,000 a second on any machine, so name the row with a ratio.
- The simulation has no faults or epochs, and links of about 50 ms. Its CPU times are those of
  the calibration's machine, not of a t3.micro, and no replay covers a proposer.`

/** docs/reference/benchmarks.md; a section without a recording has no table. */
export function benchmarksPage(load: (name: string) => Recording | null): string {
  const parts = sections.flatMap(({ name, heading, text, details }) => {
    const recording = load(name)
    const body =
      recording === null
        ? [`Not recorded; run \`npm run bench -- ${name}\`.`]
        : paragraphsOf(name, recording)
    const list = details?.map((item) => `- ${oneLine(item)}`).join('\n')
    return [`## ${heading}`, oneLine(text), ...body, ...(list === undefined ? [] : [list])]
  })
  return `${[INTRODUCTION, ...parts, LIMITS].join('\n\n')}\n`
}

/** The file of a section's plot, from the folder `docs`. */
export function plotPathOf(name: string): string {
  return `pictures/${name}.svg`
}

function oneLine(text: string): string {
  return text.replaceAll(/\s+/g, ' ')
}

function paragraphsOf(name: string, recording: Recording): readonly string[] {
  const { command, commit, date, machine, columns, rows, curves, notes } = recording
  const lines = [columns, columns.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`)
  const source = `\`${command}\` at \`${commit}\`, ${date}, ${machine}.`
  const plot = `![The p50 of each system over the offered rate, as in the table](../${plotPathOf(name)})`
  return [...(curves === undefined ? [] : [plot]), lines.join('\n'), [source, ...notes].join(' ')]
}
