/**
 * Logs each change of the membership once, however often connections break.
 *
 * A new channel shows that a node is joining, and gives its address. The record and the beats of
 * the node show whether it left, was removed, or is lost.
 *
 * @module
 */

import type { Logger } from '@rollcall/runtime'
import type { PlaneCore } from '../../plane-core.ts'
import { isLive } from '../../record/record.ts'
import type { Members } from './members.ts'
import { memberEntry } from './membership.ts'
import type { PeerIdentity } from '../peer-transport.ts'

interface Seen {
  readonly address: string
  /** The first incarnation of its process. */
  readonly inc: number
  isMember: boolean
  isLost: boolean
}

/**
 * The maximum number of nodes to remember, far more than a cluster has. Beyond it, the oldest node
 * is forgotten, and is logged again if it returns.
 */
const SEEN_MAX = 1_000

export interface MembershipLogOptions {
  readonly core: PlaneCore
  readonly members: Members
  readonly log: Logger
}

export class MembershipLog {
  readonly #options: MembershipLogOptions
  readonly #seen = new Map<string, Seen>()

  constructor(options: MembershipLogOptions) {
    this.#options = options
  }

  /** Logs a node that has opened a channel to this node. `from` is its IP address. */
  admitted({ node, inc, address }: PeerIdentity, from: string | undefined): void {
    if (this.#seen.get(node)?.inc === inc) return
    this.#seen.delete(node)
    this.#seen.set(node, { address, inc, isMember: false, isLost: false })
    const [oldest] = this.#seen.keys()
    if (this.#seen.size > SEEN_MAX && oldest !== undefined) this.#seen.delete(oldest)
    this.#options.log.info({ member: node, address, from }, 'admitted a node')
  }

  /** Logs that this node was removed. The request to remove it may have gone to any node. */
  removed(): void {
    const message = 'this node was removed from the cluster; start it again to let it join'
    this.#options.log.info({}, message)
  }

  /** Logs what has changed since the last call. */
  tick(nowMs: number): void {
    for (const [node, seen] of this.#seen) {
      this.#checkRecord(node, seen)
      this.#checkBeats(node, seen, nowMs)
    }
  }

  #checkRecord(node: string, seen: Seen): void {
    const { core, log } = this.#options
    const record = memberEntry(core, node)?.record
    const wasMember = seen.isMember
    seen.isMember = record !== undefined && isLive(record)
    if (!wasMember || seen.isMember) return
    const facts = { member: node, address: seen.address }
    const by = record?.life?.cancelled === true ? record.life.lifeVersion.by.node : undefined
    if (by === undefined) log.info(facts, 'forgot a node after a day without heartbeats')
    else if (by === node) log.info(facts, 'a node left')
    // If the removal was requested at this node, the request has already logged it, with the
    // client's address.
    else if (by !== core.options.node) log.info({ ...facts, at: by }, 'a node was removed')
  }

  #checkBeats(node: string, seen: Seen, nowMs: number): void {
    const { members, log } = this.#options
    // The last beat may be from an earlier process. A node that left has none.
    if (members.incarnationOf(node) < seen.inc) return
    const wasLost = seen.isLost
    seen.isLost = !members.isAlive(node, nowMs)
    if (seen.isLost === wasLost) return
    const facts = { member: node, address: seen.address }
    log.info(facts, seen.isLost ? 'a node is lost' : 'a lost node is back')
  }
}
