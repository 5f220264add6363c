/**
 * Results and the folders of runs are passed around, and nothing tells a secret from another text.
 * So a text that the user wrote for their own code is stored as a placeholder, whatever it is.
 */
import { scryptSync } from 'node:crypto'

/** The placeholder of a text of which nothing is stored. */
export const WITHHELD = '<withheld>'

const placeholders = new Map<string, string>()

/** The placeholder of a text, with a slow digest by which an equal text is recognised. */
export function withholdText(text: string): string {
  return placeholders.getOrInsertComputed(
    text,
    () => `<withheld ${scryptSync(text, 'shardnet', 6).toString('hex')}>`,
  )
}

/** Whether a text is one of the two kinds of placeholder. */
export function isWithheld(text: string): boolean {
  return /^<withheld(?: [\da-f]{12})?>$/.test(text)
}

/** Whether an option of a workload is stored as it is: a short number, which no digest hides. */
export function isPublicOption(text: string): boolean {
  return /^-?(?:\d{1,6}|(?=.{3,7}$)\d+\.\d+)$/.test(text)
}

/** An option of a workload as a result stores it. One that is stored so already stays as it is. */
export function withholdOption(text: string): string {
  return isPublicOption(text) || isWithheld(text) ? text : withholdText(text)
}
