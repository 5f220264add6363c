import { shardnetCommand } from '@shardnet/operator/local'

/** Formats a shardnet command with these arguments, quoted for a shell. */
export function formatCommand(words: readonly string[]): string {
  const quoted = words.map((word) =>
    /^[-\w%./:=@+,]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`,
  )
  return [shardnetCommand(), ...quoted].join(' ')
}
