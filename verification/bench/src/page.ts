import { formatTable } from '@shardnet/load-generator/report'
import type { Question } from './question.ts'
import { questions } from './questions.ts'
import type { Recording } from './recording.ts'
import { benchSections, type Section } from './sections.ts'

/** Reads the recording of a section; null without one. */
type Load = (name: string) => Recording | null

const GENERATED = '<!-- Generated from verification/bench/results; do not edit. -->'

const LIMITS = `## Limits

- Real validators share one machine, so their links have only emulated delays.
- On x86-64, rates rest on the signature kernel's own
  [vector arithmetic](../../native/README.md#guards), which has had no outside review.
- The simulated runs have no faults or epochs. Their CPU times are those of the machine on which the
  model was fitted, and not those of a t3.micro.
- [Parts of a validator, contracts and the operator](../../verification/docs/parts.md) are measured
  separately.`

/** Renders docs/reference/benchmarks.md. Its source is said once, if all recordings share it. */
export function renderBenchmarks(load: Load): string {
  const describeSource = ({ commit, date, machine }: Recording) =>
    `Recorded at \`${commit}\`, ${date}, ${machine}.`
  const recordings = questions.flatMap(({ name }) => load(name) ?? [])
  const sources = new Set(recordings.map(({ commit, machine }) => `${commit} ${machine}`))
  const shared = sources.size === 1 ? recordings.slice(0, 1).map(describeSource) : []
  const renderQuestion = (question: Question): readonly string[] => {
    const recording = load(question.name)
    const plots = Object.entries(recording === null ? {} : (question.plots ?? {}))
    return renderSection(question, recording, [
      ...(recording?.notes ?? []),
      ...plots.map(([name, { alt }]) => `![${alt}](../pictures/${name}.svg)`),
      `\`\`\`sh\n${recording?.command ?? question.script.join('\n')}\n\`\`\``,
      ...(recording === null || shared.length > 0 ? [] : [describeSource(recording)]),
    ])
  }
  const introduction = [
    '`npm run bench -- --page` runs every command of this page and records it.',
    'Repeated figures are shown as median (range), and as means beside a ratio.',
    ...shared,
  ]
  const sections = questions.flatMap(renderQuestion)
  return `${['# Benchmarks', GENERATED, introduction.join(' '), ...sections, LIMITS].join('\n\n')}\n`
}

/** Renders verification/docs/parts.md. */
export function renderParts(load: Load): string {
  const introduction = `These figures come from [benches](benchmark.md) on two slow cores, and show median
    (range). Only those of one table are comparable.`
  const sections = benchSections.flatMap((section) => {
    const recording = load(section.name)
    const source = recording && [...recording.notes, `Measured by \`${recording.command}\`.`]
    return renderSection(section, recording, source === null ? [] : [source.join(' ')])
  })
  return `${['# Measurements of parts', GENERATED, joinLines(introduction), ...sections].join('\n\n')}\n`
}

function renderSection(
  { heading, text, details }: Section,
  recording: Recording | null,
  afterTable: readonly string[],
): readonly string[] {
  return [
    `## ${heading}`,
    joinLines(text),
    recording === null ? 'No result is recorded.' : formatTable(recording.columns, recording.rows),
    ...afterTable,
    ...(details === undefined ? [] : [details.map((item) => `- ${joinLines(item)}`).join('\n')]),
  ]
}

function joinLines(text: string): string {
  return text.replaceAll(/\s+/g, ' ')
}
