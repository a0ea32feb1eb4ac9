/**
 * The shards that the members of a worker group have received.
 *
 * @module
 */

export class Ownership {
  readonly #count: number
  readonly #owners = new Map<string, string>()
  readonly #shards = new Map<string, readonly string[]>()

  /** `count` is the number of shards of the group. */
  constructor(count: number) {
    this.#count = count
  }

  /** Replaces the shards of a member. Throws if another member still has one of them. */
  assign(member: string, shards: readonly string[]): void {
    this.remove(member)
    this.#shards.set(member, shards)
    for (const shard of shards) {
      const owner = this.#owners.get(shard)
      if (owner !== undefined) {
        throw new Error(`${member} received shard ${shard}, which ${owner} still has.`)
      }
      this.#owners.set(shard, member)
    }
  }

  /** Removes a member with its shards. */
  remove(member: string): void {
    for (const shard of this.#shards.get(member) ?? []) this.#owners.delete(shard)
    this.#shards.delete(member)
  }

  /** Whether all shards have an owner, and each member has its share. */
  get isBalanced(): boolean {
    const share = Math.floor(this.#count / this.#shards.size)
    if (this.#owners.size < this.#count) return false
    for (const { length } of this.#shards.values()) if (length < share) return false
    return true
  }
}
