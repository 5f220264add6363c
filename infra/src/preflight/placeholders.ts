import { formatConfigKey, type Problem } from '../config/problem.ts'

/** Patterns of the sample values in examples and the clouds' manuals, each with its description. */
const PLACEHOLDERS: readonly (readonly [pattern: RegExp, what: string])[] = [
  // RFC 2606.
  [/(?:^|[.@/])example\.(?:com|net|org)(?![-.\w])/i, 'a domain for examples'],
  [/\.(?:example|invalid)(?![-.\w])/i, 'a domain for examples'],
  // RFC 5737.
  [/(?<![\d.])(?:192\.0\.2|198\.51\.100|203\.0\.113)\.\d/, 'an address for documentation'],
  [/(?<!\d)(?:123456789012|111122223333)(?!\d)/, 'the AWS account of examples'],
  [/^([0-9a-fx])\1{7}(?:-\1{4}){3}-\1{12}$/i, 'a sample id'],
  [/^(\w\w)\1\1-(\w\w)\2\2-(\w\w)\3\3$/, 'a sample id'],
  [/(?:^|\/)(?:(?:my|example)-project|your-[a-z-]+)(?:$|\/)/, 'a sample name'],
]

/**
 * Advice on the value that belongs in place of a placeholder, by the last segment of its
 * configuration key.
 */
const EXPECTED: Readonly<Record<string, string>> = {
  image: 'name an image that exists, or remove the key to have the release’s image pushed',
  email: 'write the address that should get the budget’s alerts',
  owner: 'write your name or your team’s',
  apiAllowedCidrs: 'write my-address, or a block of your own',
  project: 'write an id that `gcloud projects list` prints',
  billingAccount: 'write an id that `gcloud billing accounts list` prints',
  subscription: 'write the id that `az account show` prints',
}

/**
 * The configuration keys that are not searched for placeholders: a password must not be printed,
 * and a file is checked by reading it.
 */
const NOT_SEARCHED = new Set(['password', 'grafanaPassword', 'kubeconfigFile', 'imageArchive'])

/** Returns a problem for each sample value anywhere in a configuration, even a malformed one. */
export function findPlaceholders(
  value: unknown,
  path: readonly (string | number)[] = [],
): readonly Problem[] {
  const name = path.findLast((part) => typeof part === 'string') ?? ''
  if (NOT_SEARCHED.has(name)) return []
  if (Array.isArray(value))
    return value.flatMap((each, index) => findPlaceholders(each, [...path, index]))
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([key, each]) => findPlaceholders(each, [...path, key]))
  if (typeof value !== 'string') return []
  const [found] = PLACEHOLDERS.flatMap(([pattern, what]) => {
    // Only the part that matches is shown: a URL may have credentials in it.
    const part = pattern.exec(value)?.[0]
    return part === undefined ? [] : [`${value.includes('://') ? part : value} is ${what}`]
  })
  if (found === undefined) return []
  return [{ key: formatConfigKey(path), text: `${found}: ${EXPECTED[name] ?? 'write your own'}` }]
}
