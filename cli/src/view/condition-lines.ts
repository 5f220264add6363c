/** A condition's line: its type and status in padded columns, and its message. */
const CONDITION = /^(\w+ +(?:True|False|Unknown) +)(.*)$/
/** Conditions that only repeat the others, for tools such as Flux. */
const REDUNDANT = /^(?:Reconciling +\w+|Stalled +False) /

/** Shortens the lines of a Testnet's conditions so that each sentence appears once. */
export function withoutRepeats(lines: readonly string[]): string[] {
  const said = new Set<string>()
  const keyOf = (sentence: string): string => sentence.replace(/\.$/, '')
  return lines
    .filter((line) => !REDUNDANT.test(line))
    .map((line) => {
      const [, head, message = ''] = CONDITION.exec(line) ?? []
      if (head === undefined) return line
      const sentences = message.split(/(?<=\.) /)
      const fresh = sentences.filter((each) => !said.has(keyOf(each)))
      for (const each of fresh) said.add(keyOf(each))
      return head + [...(fresh.length < sentences.length ? ['As above.'] : []), ...fresh].join(' ')
    })
}
