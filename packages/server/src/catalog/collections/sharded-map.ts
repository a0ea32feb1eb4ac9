const SHARDS = 64

/**
 * A map that consists of many small ones. A single large map doubles its storage in one step, which
 * blocks the event loop for too long at half a million keys. The small maps differ in size, so that
 * they do not all grow at the same time.
 */
export class ShardedMap<Value> {
  readonly #shards = Array.from({ length: SHARDS }, () => new Map<string, Value>())
  #size = 0

  get size(): number {
    return this.#size
  }

  get(key: string): Value | undefined {
    return this.#shardOf(key).get(key)
  }

  set(key: string, value: Value): void {
    const shard = this.#shardOf(key)
    const sizeBefore = shard.size
    shard.set(key, value)
    this.#size += shard.size - sizeBefore
  }

  /** Returns the existing value, or adds `value`. */
  getOrAdd(key: string, value: Value): Value {
    const shard = this.#shardOf(key)
    const known = shard.get(key)
    if (known !== undefined) return known
    shard.set(key, value)
    this.#size += 1
    return value
  }

  /** Deletes a key and returns its value. */
  take(key: string): Value | undefined {
    const shard = this.#shardOf(key)
    const value = shard.get(key)
    if (shard.delete(key)) this.#size -= 1
    return value
  }

  #shardOf(key: string): Map<string, Value> {
    let hash = 0
    for (let at = 0; at < key.length; at += 1) hash = (Math.imul(hash, 31) + key.charCodeAt(at)) | 0
    // The low bits of the sum hardly depend on the first characters.
    const number = (hash ^ (hash >>> 15)) & (SHARDS * SHARDS - 1)
    // The square root makes the sizes uneven: the maps get keys in the ratio 1 : 3 : 5 : … : 127.
    return this.#shards[Math.floor(Math.sqrt(number))] as Map<string, Value>
  }
}
