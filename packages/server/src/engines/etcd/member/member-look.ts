/**
 * What a node knows about its own member, also while the member has no majority.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { unlessFailed } from '../client/etcd-failure.ts'
import type { EtcdMember } from '../client/messages.ts'
import { METHODS } from '../client/methods.ts'
import { NO_LEADER } from '../health.ts'
import { AnyMember } from './any-member.ts'
import { METRICS_NAME, PEER_NAME, socketUrl } from './client-socket.ts'
import { readHistory, type MemberHistory } from './cluster-identity.ts'
import { membersAt, revisionAt } from './raft-api.ts'

export interface MemberLookOptions {
  /** The endpoint of the member. */
  readonly url: string
  /** The folder of its sockets. */
  readonly sockets: string
  readonly clock: Clock
}

/** A value is undefined if the member does not report it now. */
export interface MemberFacts {
  readonly id: string | undefined
  readonly clusterId: string | undefined
  /** Without a leader, a member accepts connections, and answers nothing that other nodes need. */
  readonly hasLeader: boolean
  /** The etcd revision up to which the member has applied writes. */
  readonly revision: number | undefined
  /** The members that this member knows. Incomplete for a moment after it starts. */
  readonly members: readonly EtcdMember[]
}

export class MemberLook implements Disposable {
  readonly #options: MemberLookOptions
  readonly #member: AnyMember

  constructor(options: MemberLookOptions) {
    this.#options = options
    this.#member = new AnyMember([options.url], options.clock)
  }

  async facts(): Promise<MemberFacts> {
    const { sockets } = this.#options
    const at = (name: string) => ({ url: socketUrl(sockets, name) })
    const status = await unlessFailed(this.#member.ask(METHODS.status, {}))
    return {
      id: status?.header?.member_id,
      clusterId: status?.header?.cluster_id,
      hasLeader: status !== undefined && status.leader !== NO_LEADER,
      revision: status ? Number(status.header?.revision) : await revisionAt(at(METRICS_NAME)),
      members: (await membersAt(at(PEER_NAME))) ?? [],
    }
  }

  /**
   * Reads the member's history. Returns undefined if there is no majority, or the member is a
   * learner.
   */
  history(prefix: string): Promise<MemberHistory | undefined> {
    return unlessFailed(readHistory(this.#member.ask, prefix))
  }

  [Symbol.dispose](): void {
    this.#member[Symbol.dispose]()
  }
}
