/**
 * Detects lost members whose address now leads to another node, such as a container that restarts
 * with a new host name. They do not count towards the majority, since they will not return there.
 *
 * @module
 */

import type { MembershipLogOptions } from './membership-log.ts'
import { members as membersOf, type KnownMember } from './membership.ts'
import type { Routes } from '../routes.ts'

export interface ReplacementsOptions extends MembershipLogOptions {
  readonly routes: Pick<Routes, 'nodeAt'>
  /** The address of this node. */
  readonly address: () => string
}

export class Replacements {
  readonly #options: ReplacementsOptions
  /** The node at the address of each replaced member. */
  #successors: ReadonlyMap<string, string> = new Map()
  /** Members that were alive during this process. */
  #met: ReadonlySet<string> = new Set()

  constructor(options: ReplacementsOptions) {
    this.#options = options
  }

  /** Returns the node that now has the address of a lost member; undefined for other members. */
  successorOf(node: string): string | undefined {
    return this.#successors.get(node)
  }

  /** A replaced member stays replaced until it is alive again, even if its successor is lost too. */
  tick(nowMs: number): void {
    const { core, members, log } = this.#options
    const successors = new Map<string, string>()
    const met = new Set<string>()
    for (const member of membersOf(core)) {
      const { node, address } = member
      const isAlive = node === core.options.node || members.isAlive(node, nowMs)
      // A relayed beat may come from the process that this process replaced, and make that process
      // look alive. Only a beat since this boot proves that both ran at the same time.
      const hasOverlapped = (members.silentMs(node, nowMs) ?? Infinity) <= nowMs - members.bootAtMs
      if ((isAlive && hasOverlapped) || this.#met.has(node)) met.add(node)
      const known = this.#successors.get(node)
      const successor = isAlive ? undefined : (this.#nodeAt(member, nowMs) ?? known)
      if (successor === undefined) continue
      successors.set(node, successor)
      if (known === undefined) {
        log.info({ member: node, address, by: successor }, 'a lost node was replaced')
      }
    }
    this.#successors = successors
    this.#met = met
  }

  #nodeAt({ node, address }: KnownMember, nowMs: number): string | undefined {
    const { core, members, routes } = this.#options
    // A member that was alive at the same time as this node can only have the same address through
    // a misconfiguration, for example if all nodes advertise 127.0.0.1.
    if (address === this.#options.address()) {
      return this.#met.has(node) ? undefined : core.options.node
    }
    const other = routes.nodeAt(address)
    return other !== undefined && members.isAlive(other, nowMs) ? other : undefined
  }
}
