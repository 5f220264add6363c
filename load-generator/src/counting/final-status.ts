/**
 * How a transaction ended; every transaction that was sent gets exactly one.
 *
 * - `committed`: it took effect in every shard that it touches.
 * - `failed`: a block ordered it with another result, or its deal did not settle; `code` names it.
 * - `refused`: the validators did not admit it, for the permanent reason `code`.
 * - `expired`: its validity ended, and no block had ordered it.
 * - `lost`: none of these was known when the run ended.
 */
export type FinalStatus =
  | { readonly kind: 'committed' }
  | { readonly kind: 'failed'; readonly code: string }
  | { readonly kind: 'refused'; readonly code: string }
  | { readonly kind: 'expired' }
  | { readonly kind: 'lost' }
