/**
 * Decides from the hashes of the members whether this node's database is damaged. Pure. See
 * `DESIGN.md`.
 *
 * @module
 */

import { isUntested } from '../member/releases.ts'

/** One member against one other proves nothing, even if the other is the only voter. */
const WITNESSES_MIN = 2

/** The checksum of a member's keys, and of their history since the last compaction. */
export interface DatabaseHash {
  readonly hash: number
  readonly revision: number
  readonly compactRevision: number
  /** The version of the etcd that has computed the hash. */
  readonly version: string
}

export interface NamedHash extends DatabaseHash {
  readonly name: string
}

export interface HashFacts {
  readonly own: DatabaseHash
  /** Whether this node's member has a vote. The hash of a learner counts for no majority. */
  readonly hasVote: boolean
  /** The number of all members with a vote, including those that have not answered. */
  readonly voters: number
  /** The hashes of the other voters that have answered. */
  readonly others: readonly NamedHash[]
}

export type HashVerdict =
  /** A majority of the voters has the hash of this member. */
  | { readonly kind: 'sound' }
  /** The members in `others` are a majority of the voters, and agree on another hash. */
  | { readonly kind: 'damaged'; readonly others: readonly string[] }
  /** The members in `others` have other hashes, but no majority shows which is right. */
  | { readonly kind: 'disputed'; readonly others: readonly string[] }
  /** No hash differs, but too few could be compared. */
  | { readonly kind: 'unknown' }

export function judgeHashes({ own, hasVote, voters, others }: HashFacts): HashVerdict {
  const comparable = others.filter((other) => isComparable(own, other))
  const differing = comparable.filter(({ hash }) => hash !== own.hash)
  const agreeing = comparable.length - differing.length + Number(hasVote)
  if (agreeing > voters / 2) return { kind: 'sound' }
  if (differing.length === 0) return { kind: 'unknown' }
  const majority = differing
    .map(({ hash }) => differing.filter((other) => other.hash === hash))
    .find(({ length }) => length > voters / 2 && length >= WITNESSES_MIN)
  const names = (majority ?? differing).map(({ name }) => name).toSorted()
  return { kind: majority ? 'damaged' : 'disputed', others: names }
}

/** All tested releases compute the same hash, but a later release may change the algorithm. */
function isComparable(one: DatabaseHash, other: DatabaseHash): boolean {
  if (one.revision !== other.revision || one.compactRevision !== other.compactRevision) return false
  return one.version === other.version || ![one.version, other.version].some(isUntested)
}
