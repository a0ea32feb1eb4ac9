/**
 * A sorted map, built on the B-tree of `sorted-btree`.
 *
 * @module
 */

import sortedBtree from 'sorted-btree'

// The package is CommonJS, so that its default export is a property of what is imported.
const { default: Tree } = sortedBtree

const GONE = { delete: true } as const
const STOP = { break: 0 } as const

/** A map sorted by key. Do not change it while you iterate over it. */
export class OrderedMap<Key, Value> extends Tree<Key, Value> {
  /**
   * Sets a value and returns the previous one. Needs only one descent from the root if the key is
   * new.
   */
  replace(key: Key, value: Value): Value | undefined {
    if (this.set(key, value, false)) return undefined
    const before = this.get(key)
    this.set(key, value)
    return before
  }

  /**
   * Deletes keys and returns how many existed. The keys must be identical (`===`) to those in the
   * map. Ten thousand single deletes would block the event loop, and the keys of one list or prefix
   * are adjacent, so they are removed in one range walk. If the walk skips more keys than there are
   * to delete, the remaining keys are deleted one by one.
   */
  override deleteKeys(keys: readonly Key[]): number {
    if (keys.length < 2) return super.deleteKeys([...keys])
    let low = keys[0] as Key
    let high = keys[0] as Key
    for (const key of keys) {
      if (this._compare(key, low) < 0) low = key
      else if (this._compare(key, high) > 0) high = key
    }
    const sizeBefore = this.size
    const left = new Set(keys)
    let passed = 0
    this.editRange(low, high, true, (key) => {
      if (left.delete(key)) return GONE
      passed += 1
      return passed > keys.length ? STOP : undefined
    })
    super.deleteKeys(Array.from(left))
    return sizeBefore - this.size
  }
}
