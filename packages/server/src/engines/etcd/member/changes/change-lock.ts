/**
 * Makes a change of the members conditional on the list against which it was checked. etcd has no such
 * condition, so two changes that are each safe could together remove the majority.
 *
 * The lock is a lease whose id is derived from the list, and etcd grants an id only once. A change
 * leads to another list with another lock. So a member that has removed itself need not release
 * anything, and a node with an outdated list finds the old lock still taken.
 *
 * @module
 */

import { crc32 } from 'node:zlib'
import { EtcdFailure, unlessFailed } from '../../client/etcd-failure.ts'
import type { EtcdMember } from '../../client/messages.ts'
import { METHODS, type Method } from '../../client/methods.ts'
import type { Ask } from '../any-member.ts'
import { changeInProgress, refusalOf } from './change-refusals.ts'

/** How long an unanswered change blocks the others. It is longer than the timeout of a request. */
const TTL_S = 5
/** The ids of the locks are above those of all leases in `Keyspace`. */
const FIRST_ID = 1_000n << 53n

export class ChangeLock {
  readonly #ask: Ask
  readonly #checked: string
  readonly #id: string

  /** `ask` must send each request once, and always to the same member. */
  constructor(ask: Ask, checked: readonly EtcdMember[]) {
    this.#ask = ask
    this.#checked = rolesOf(checked)
    this.#id = String(FIRST_ID + BigInt(crc32(this.#checked)))
  }

  /**
   * Takes the lock, and sends the change. Rejects with `unavailable` if another change has come first.
   * If etcd does not answer, the lock stays until it expires, since the change may still be made.
   */
  async send<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
  ): Promise<Response> {
    await this.#acquire()
    // The grant has passed through the raft log, so the member has applied all earlier changes.
    const { members } = await this.#ask(METHODS.memberList, {})
    if (rolesOf(members) !== this.#checked) throw changeInProgress()
    try {
      return await this.#ask(method, request)
    } catch (error) {
      const refusal = refusalOf(error)
      const isRejected = error instanceof EtcdFailure && error.kind === 'rejected'
      if (refusal || isRejected) await this.release()
      throw refusal ?? error
    }
  }

  async release(): Promise<void> {
    await unlessFailed(this.#ask(METHODS.revoke, { ID: this.#id }))
  }

  async #acquire(): Promise<void> {
    try {
      await this.#ask(METHODS.grant, { ID: this.#id, TTL: TTL_S })
    } catch (error) {
      if (!(error instanceof EtcdFailure)) throw error
      if (error.kind === 'lease_exists') throw changeInProgress()
      // etcd grants no lease during an alarm, and removing a member may be the way to end the alarm.
      const isAlarm = error.kind === 'full' || error.message.includes('corrupt cluster')
      if (!isAlarm) throw error
    }
  }
}

/** Names and addresses are omitted, since they do not affect the majority. */
function rolesOf(members: readonly EtcdMember[]): string {
  const roles = members.map(({ ID, isLearner }) => `${ID} ${isLearner ? 'learner' : 'voter'}`)
  return roles.toSorted().join()
}
