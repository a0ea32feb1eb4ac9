/**
 * Divides work among nodes by rendezvous hashing (Thaler and Ravishankar, 1998). Nodes that see the
 * same members agree without a message, and only the work of a node that comes or goes moves.
 * All releases in a cluster must use the same hash.
 *
 * @module
 */

/** A live node that can call machines. */
export interface CallingNode {
  readonly id: string
  /** The host name of its machine. */
  readonly machine: string
  /** Whether its view of the catalog may lack recent changes. */
  readonly isStale: boolean
}

/** Returns the ids of the nodes in the order in which they take the work for `key`. */
export function rankFor(key: string, nodes: readonly CallingNode[]): readonly string[] {
  const ofKey = hash(key, 0x81_1c_9d_c5)
  return nodes
    .map(({ id, isStale }) => ({ id, isStale, score: hash(id, ofKey) }))
    .sort(
      (a, b) =>
        Number(a.isStale) - Number(b.isStale) || b.score - a.score || (a.id < b.id ? -1 : 1),
    )
    .map(({ id }) => id)
}

/** FNV-1a, and a final mix, since names often differ only in their last character. */
function hash(text: string, seed: number): number {
  let sum = seed
  for (let at = 0; at < text.length; at += 1) {
    sum = Math.imul(sum ^ text.charCodeAt(at), 0x01_00_01_93)
  }
  sum = Math.imul(sum ^ (sum >>> 16), 0x85_eb_ca_6b)
  sum = Math.imul(sum ^ (sum >>> 13), 0xc2_b2_ae_35)
  return (sum ^ (sum >>> 16)) >>> 0
}
