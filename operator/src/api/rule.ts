/**
 * A validation rule that a field's schema cannot express. It is written once, in CEL: API servers
 * get it with the CRD, and broken-rules.ts evaluates it for files.
 */
export interface Rule {
  /** Where it stands: names from the object's root, `[]` for each entry of a list. */
  readonly at: readonly string[]
  /** `self` is the value at `at`, `oldSelf` what it was. */
  readonly cel: string
  /** CEL for the changes of an existing object that are exempt; `oldSelf` is an optional there. */
  readonly exceptOnChange?: string
  /** What is expected, and what to do: words, or CEL that puts texts of the document into them. */
  readonly message: string | { readonly cel: string }
  /**
   * What the message comes to, as CEL with its words in front. For files alone: an API server takes
   * the text of a number for endless, and refuses a kind that puts one into a message.
   */
  readonly bound?: readonly ['at most' | 'more than', string]
  /** The field below `at` that is to blame, such as `.viewTimeoutMs`. */
  readonly field?: string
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
    message: 'a length of time above zero',
    broken: { spec: broken },
  }
}
