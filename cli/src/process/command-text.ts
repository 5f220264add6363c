import { shardnetCommand } from '@shardnet/operator/local'
import { hideSecretSetting } from './secrets.ts'

/** Formats a shardnet command with these arguments, quoted for a shell and without secrets. */
export function formatCommand(words: readonly string[]): string {
  const quoted = words
    .map(hideSecretSetting)
    .map((word) =>
      /^[-\w%./:=@+,]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`,
    )
  return [shardnetCommand(), ...quoted].join(' ')
}
