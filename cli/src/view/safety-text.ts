import type { SafetyCheck } from '@shardnet/load-generator'

/** A safety check as the terminal shows it: what was read, and a line for each finding. */
export function safetyText(safety: SafetyCheck): string {
  const { kind, facts, findings, reason, leftOut = [] } = safety
  const { totals, generations } = factsText(facts)
  const unread = leftOut.map(
    ({ generation, what }) => `left out of generation ${generation}: ${what}`,
  )
  const details = [...generations, ...unread, ...findings].map((line) => `  ${line}`)
  const outcome = kind === 'notChecked' ? `Safety not checked: ${reason}` : `Safety check ${kind}`
  return `${[`${outcome} (${totals}).`, ...details].join('\n')}\n`
}

/** The totals of a check in one line, and a line for each fact about one generation. */
export function factsText(facts: SafetyCheck['facts']) {
  const totals = facts.filter(({ name }) => !/generation \d+$/.test(name))
  return {
    totals: totals.map(({ name, value }) => `${name} ${value}`).join(', '),
    generations: facts
      .filter((fact) => !totals.includes(fact))
      .map(({ name, value }) => `${name}: ${value}`),
  }
}
