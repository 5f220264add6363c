/** A condition's line: its type and status in padded columns, and its message. */
const CONDITION = /^((\w+) +(?:True|False|Unknown) +)(.*)$/
/** Conditions that only repeat the others, for tools such as Flux. */
const REDUNDANT = /^(?:Reconciling +\w+|Stalled +False) /

/** Shortens the lines of a Testnet's conditions so that each sentence appears once. */
export function withoutRepeats(lines: readonly string[]): string[] {
  const saidBy = new Map<string, string>()
  const keyOf = (sentence: string): string => sentence.replace(/\.$/, '')
  return lines
    .filter((line) => !REDUNDANT.test(line))
    .map((line) => {
      const [, head, type = '', message = ''] = CONDITION.exec(line) ?? []
      if (head === undefined) return line
      const sentences = message.split(/(?<=\.) /)
      const fresh = sentences.filter((each) => !saidBy.has(keyOf(each)))
      const earlier = new Set(sentences.flatMap((each) => saidBy.get(keyOf(each)) ?? []))
      for (const each of fresh) saidBy.set(keyOf(each), type)
      const reference = earlier.size === 0 ? [] : [`See ${[...earlier].join(' and ')}.`]
      return head + [...reference, ...fresh].join(' ')
    })
}
