/**
 * Maps whose values are created on demand, such as lists and sets by a key.
 *
 * @module
 */

interface Table<Key, Value> {
  get(key: Key): Value | undefined
  set(key: Key, value: Value): unknown
  delete(key: Key): unknown
}

interface Collection<Member> {
  readonly size: number
  delete(member: Member): unknown
}

/** Returns the value of a key. If the key is missing, creates and stores a value first. */
export function getOrAdd<Key, Value>(
  map: Table<Key, Value>,
  key: Key,
  create: () => NoInfer<Value>,
): Value {
  let value = map.get(key)
  if (value === undefined) map.set(key, (value = create()))
  return value
}

/** Appends an item to the list of a key. */
export function appendTo<Key, Item>(lists: Table<Key, Item[]>, key: Key, item: Item): void {
  const list = lists.get(key)
  if (list) list.push(item)
  else lists.set(key, [item])
}

/**
 * Removes a member from a key's set or map, and deletes the key if the collection is then empty.
 */
export function removeFrom<Key, Member>(
  collections: Table<Key, Collection<Member>>,
  key: Key,
  member: Member,
): void {
  const collection = collections.get(key)
  collection?.delete(member)
  if (collection?.size === 0) collections.delete(key)
}
