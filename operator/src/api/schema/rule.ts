/**
 * A validation rule that a field's schema cannot express. It is written once, in CEL: API servers
 * get it with the CRD, and broken-rules.ts evaluates it for files.
 */
export interface Rule {
  /** The path of the value that it checks, from the object's root; `[]` means each list entry. */
  readonly at: readonly string[]
  /** `self` is the value at `at`, `oldSelf` what it was. */
  readonly cel: string
  /** CEL for the changes of an existing object that are exempt; `oldSelf` is an optional there. */
  readonly exceptOnChange?: string
  /** The error message: a text, or a CEL expression that builds one from the document. */
  readonly message: string | { readonly cel: string }
  /**
   * A numeric bound for the message, as a prefix and a CEL expression. Only errors about files show
   * it: an API server refuses a CRD whose messages format numbers.
   */
  readonly bound?: readonly ['at most' | 'more than', string]
  /** The field below `at` that is to blame, such as `.viewTimeoutMs`. */
  readonly field?: string
  /** Set if only an API server enforces the rule, because a local testnet supports what it bans. */
  readonly isClusterOnly?: true
  readonly reason?: 'FieldValueInvalid' | 'FieldValueForbidden' | 'FieldValueRequired'
  /**
   * A specification that breaks this rule and no other; with `before` where the rule is about a
   * change.
   */
  readonly broken: { readonly before?: object; readonly spec: object }
}

/** A length of time above zero; the pattern of the field has seen to its form. */
export function positive(at: readonly string[], broken: object): Rule {
  return {
    at,
    cel: "duration(self) > duration('0s')",
    message: 'a duration above zero',
    broken: { spec: broken },
  }
}
