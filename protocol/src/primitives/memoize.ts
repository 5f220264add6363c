/**
 * Caches a pure function of an object by that object's identity. Every cache of this package that
 * is keyed by an object is made here.
 *
 * Headers, bodies, certificates and bundles never change, and are asked for their hashes wherever
 * they go. In the simulator, thousands of replicas also receive the very same objects, and share
 * the work through these caches. An entry is collected with its key. No result may depend on
 * whether an entry is there: callers must change neither a key nor a value.
 *
 * @param isCurrent for a function that has a second argument: whether the value that was computed
 *   last for this key holds for that argument too. Only the last value of a key is kept.
 * @example const rootOf = memoize((body: BlockBody) => hashOf(body))
 */
export function memoize<Key extends object, Value>(
  compute: (key: Key) => Value,
): (key: Key) => Value
export function memoize<Key extends object, Value, Context>(
  compute: (key: Key, context: Context) => Value,
  isCurrent: (known: Value, context: Context) => boolean,
): (key: Key, context: Context) => Value
export function memoize<Key extends object, Value, Context>(
  compute: (key: Key, context: Context) => Value,
  isCurrent?: (known: Value, context: Context) => boolean,
): (key: Key, context: Context) => Value {
  const cache = new WeakMap<Key, Value>()
  return (key, context) => {
    const known = cache.get(key)
    if (known !== undefined && (isCurrent === undefined || isCurrent(known, context))) return known
    const value = compute(key, context)
    cache.set(key, value)
    return value
  }
}
