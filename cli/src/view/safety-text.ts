import type { SafetyCheck } from '@shardnet/load-generator'

/** A safety check as the terminal shows it: what was read, and a line for each finding. */
export function safetyText(safety: SafetyCheck): string {
  const { kind, facts, findings, reason, leftOut = [] } = safety
  const totals = facts
    .flatMap(({ name, value, about }) => (about === 'generation' ? [] : `${name} ${value}`))
    .join(', ')
  const generations = facts.flatMap(({ name, value, about }) =>
    about === 'generation' ? `${name}: ${value}` : [],
  )
  const unread = leftOut.map(
    ({ generation, what }) => `left out of generation ${generation}: ${what}`,
  )
  const details = [...generations, ...unread, ...findings].map((line) => `  ${line}`)
  const outcome = kind === 'notChecked' ? `Safety not checked: ${reason}` : `Safety check ${kind}`
  return `${[`${outcome} (${totals}).`, ...details].join('\n')}\n`
}
