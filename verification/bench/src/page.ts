import { manifestSections } from './manifest-sections.ts'
import type { Recording } from './recording.ts'
import { benchSections, type Section } from './sections.ts'

const INTRODUCTION = `# Benchmarks

<!-- Generated from verification/bench/results; do not edit. -->

Each \`shardnet\` command on this page works in any folder, since the package has the
[manifests](../../benchmarks) that it names. From [Saturation](#saturation) on, the figures are those of
[benches](../../verification/docs/benchmark.md), which need a clone. Repeated measurements show median (range).
"CPU µs" is the CPU time of all validators of a shard for one transaction, and "MB" one validator's
memory.`

const LIMITS = `## Limits

- Everything shares one machine, so links have no delay and more shards add no throughput.
- The recorded machine is virtual, and its speed varies by up to a factor of two within minutes.
  Figures of different tables are not comparable, and a figure without a range is rough.
- On x86-64, rates rest on the signature kernel's own
  [vector arithmetic](../../native/README.md#guards), which has had no outside review. The build
  \`native-portable\` uses only curve25519-dalek.
- The benches' peak rates use presigned transfers. A search signs on the same cores, which lowers
  its rate considerably.
- CometBFT runs \`kvstore\` and checks no transaction signatures, but answers each transaction over
  JSON-RPC. Its defaults cap it at 5,000 a second on any machine, so name the row with a ratio.
- The simulation has no faults or epochs, and links of about 50 ms. Its CPU times are those of
  the calibration's machine, not of a t3.micro, and no replay covers a proposer.`

/** docs/reference/benchmarks.md; a section without a recording has no table. */
export function benchmarksPage(load: (name: string) => Recording | null): string {
  const partsOf = ({ name, heading, text, details }: Section, script?: string, plot?: string) => {
    const recording = load(name)
    return [
      `## ${heading}`,
      oneLine(text),
      ...(script === undefined ? [] : [`\`\`\`sh\n${script}\n\`\`\``]),
      ...(recording === null ? ['No result is recorded.'] : paragraphsOf(recording, script)),
      ...(recording === null || plot === undefined
        ? []
        : [`![${heading}](../pictures/${name}.svg)`]),
      ...(details === undefined ? [] : [details.map((item) => `- ${oneLine(item)}`).join('\n')]),
    ]
  }
  const parts = [
    ...manifestSections.flatMap((section) =>
      partsOf(section, section.script.join('\n'), section.plot),
    ),
    ...benchSections.flatMap((section) => partsOf(section)),
  ]
  return `${[INTRODUCTION, ...parts, LIMITS].join('\n\n')}\n`
}

function oneLine(text: string): string {
  return text.replaceAll(/\s+/g, ' ')
}

/** The table and its source, which names the command unless that is the section's script. */
function paragraphsOf(recording: Recording, script: string | undefined): readonly string[] {
  const { command, commit, date, machine, columns, rows, notes } = recording
  const lines = [columns, columns.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`)
  const by = command === script ? '' : ` by \`${command.replaceAll(/\\\n */g, '')}\``
  const source = `Recorded${by} at \`${commit}\`, ${date}, ${machine}.`
  return [lines.join('\n'), [source, ...notes].join(' ')]
}
