/** Recognises the variables of a program that no report may hold. */

const SECRET_NAME = /key|secret|token|pass|pwd|mnemonic|credential|auth|seed_?phrase/i
const SECRET_VALUES = [
  // A URL with more than an origin, and a user with a password before a host.
  /:\/\/[^/?@\s]*[/?@]\S/,
  /\w:[^\s:@/]+@\w/,
  // A private key in hex or PEM, and a JSON web token.
  /[\da-f]{64}|PRIVATE KEY|\beyJ[\w-]+\./i,
  // A secret among flags, and the twelve or more words of a mnemonic.
  /(?:key|secret|token|password|pwd)[= ]\S/i,
  /(?:\b[a-z]{3,8} ){11}[a-z]{3,8}\b/,
]
/** The path of a `--set` or `--vary` that leads to a program's variables, and what follows it. */
const PROGRAM_SETTING = /^((?:--\w+=)?(?:spec\.)?program\b[^=]*)=(.*)$/s

/** Whether the name or the value of a variable looks like that of a secret. */
export function looksSecret(name: string, value: string): boolean {
  return SECRET_NAME.test(name) || SECRET_VALUES.some((pattern) => pattern.test(value))
}

/** Hides the value of a command's word if it sets variables of a program that look secret. */
export function hideSecretSetting(word: string): string {
  const [, path = '', value = ''] = PROGRAM_SETTING.exec(word) ?? []
  // A value such as {TOKEN: x} has the names of its variables within it.
  const names = /^\s*[[{]/.test(value) ? word : path
  return /\benv\b/.test(word) && path !== '' && looksSecret(names, value) ? `${path}=…` : word
}
