/**
 * The members of a catalog that the nodes of the cluster run themselves. A node without this port
 * has its catalog on one machine, or in an external etcd.
 *
 * @module
 */

import type { CatalogAdmission, OwnMemberView } from '@rollcall/protocol'

/** The member of a node is not a voter with all committed writes. */
export interface Absence {
  readonly reason: string
  /** Whether the other members have no majority either. */
  readonly isMajorityLost: boolean
  /** Whether the member has been part of the catalog at any time since the node started. */
  readonly hasJoined: boolean
}

export interface CatalogMembers {
  /** The cluster that stores the catalog. Undefined before this node has joined one. */
  readonly identity: { readonly token: string; readonly foundedAtMs: number } | undefined
  /** The member of this node; undefined without `--raft`. */
  readonly own: OwnMemberView | undefined
  /** Undefined while the member of this node takes part in the catalog, and without `--raft`. */
  readonly absence: Absence | undefined
  /** Whether only a node with the cluster secret may add members. */
  readonly isSecretRequired: boolean
  /**
   * Adds a member for a node without data, which starts it next. Replaces an earlier member of the
   * node. Rejects with `already_exists`, `join_in_progress`, `limit_exceeded` or `unavailable`.
   */
  add(node: { readonly id: string; readonly raft: string }): Promise<CatalogAdmission>
  /** Gives a new member a vote. Rejects with `not_in_sync` or `member_not_found`. */
  promote(id: string): Promise<void>
  /** Returns false if the node has no member. Rejects with `last_voter`. */
  remove(id: string): Promise<boolean>
  /** Transfers the leadership, to any voter by default, and returns the new leader. */
  transfer(to: string | undefined): Promise<string>
  /**
   * Begins to make the member of this node the only one. Rejects with `precondition_failed` if that
   * would lose writes that running members have.
   */
  recover(): Promise<void>
}
