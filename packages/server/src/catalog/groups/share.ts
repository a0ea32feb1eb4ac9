/**
 * Divides a number of shards among members by weight.
 *
 * @module
 */

export interface MemberLoad {
  /** 1 to 1,000. */
  readonly weight: number
  readonly capacity: number
  /** Shards that the member has already got. */
  readonly taken: number
  /** Shards of the member that stay if its share is large enough. */
  readonly owned: number
}

/** Enough to separate any two fractions of weights. */
const HALVINGS = 60

/**
 * Returns how many more shards each member gets. All members are filled to the same load per weight
 * (the highest for which there are enough shards), so a change of one member or shard changes few
 * shares. The remaining shards go one by one to the members that are next; among these, to those
 * that own more than their share. If the capacity is exhausted, some shards remain.
 */
export function shareOut(count: number, members: readonly MemberLoad[]): readonly number[] {
  const filledTo = (load: number) =>
    members.map(({ weight, capacity, taken }) =>
      Math.max(0, Math.min(capacity, Math.floor(load * weight)) - taken),
    )
  let shares = filledTo(0)
  let next = filledTo(Infinity)
  if (sum(next) <= count) return next
  let [low, high] = [0, count + 1 + Math.max(...members.map(({ taken }) => taken))]
  for (let halving = 0; halving < HALVINGS; halving += 1) {
    const load = (low + high) / 2
    const filled = filledTo(load)
    if (sum(filled) <= count) [low, shares] = [load, filled]
    else [high, next] = [load, filled]
  }
  const ownsMore = (at: number) => (members[at]?.owned ?? 0) > (shares[at] ?? 0)
  const receivers = Array.from(members.keys())
    .filter((at) => (next[at] ?? 0) > (shares[at] ?? 0))
    .sort((left, right) => Number(ownsMore(right)) - Number(ownsMore(left)))
  const extra = new Set(receivers.slice(0, count - sum(shares)))
  return shares.map((share, at) => (extra.has(at) ? share + 1 : share))
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0)
}
