export const REPEAT_MAX = 100

/** `--name=value` is the same as `--name value`. */
export function splitFlag(word: string): readonly string[] {
  const match = /^(--[a-z-]+)=(.*)$/s.exec(word)
  return match === null ? [word] : [match[1] ?? '', match[2] ?? '']
}

/** The whole number from 1 to `most` after a flag; anything else adds a problem. */
export function countOf(
  flag: string,
  text: string | undefined,
  most: number,
  problems: string[],
): number {
  const count = Number(text)
  if (text !== undefined && /^\d+$/.test(text) && count >= 1 && count <= most) return count
  problems.push(`${flag}: expected a whole number from 1 to ${most}, got ${text ?? 'nothing'}`)
  return 1
}
