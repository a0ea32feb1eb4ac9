/**
 * The interface to the members of a catalog that the cluster's nodes run themselves. A node without
 * this interface has its catalog on one machine, or in an external etcd.
 *
 * @module
 */

import type { CatalogAdmission, OwnMemberView } from '@rollcall/protocol'

/** Describes why a node's member is not a voter with all committed writes. */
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
  /**
   * Undefined while this node's member takes part in the catalog, and on a node without `--raft`.
   */
  readonly absence: Absence | undefined
  /** Whether only a node with the cluster secret may add members. */
  readonly isSecretRequired: boolean
  /** Returns the progress that another node last reported, if its member copies the catalog. */
  copyOf(id: string): OwnMemberView['copy']
  /**
   * Adds a member for a node without data. That node then starts the member. An earlier member of
   * the node is replaced. Rejects with `already_exists`, `join_in_progress`, `limit_exceeded` or
   * `unavailable`.
   */
  add(node: { readonly id: string; readonly raft: string }): Promise<CatalogAdmission>
  /** Gives a new member a vote. Rejects with `not_in_sync` or `member_not_found`. */
  promote(id: string): Promise<void>
  /**
   * Removes the member of a node. Returns false if the node has none. Rejects with `last_voter`.
   */
  remove(id: string): Promise<boolean>
  /** Transfers the leadership, to any voter by default, and returns the new leader. */
  transfer(to: string | undefined): Promise<string>
  /**
   * Starts a recovery, which makes this node's member the only member. Rejects with
   * `precondition_failed` if that would lose writes that running members have.
   */
  recover(): Promise<void>
}
