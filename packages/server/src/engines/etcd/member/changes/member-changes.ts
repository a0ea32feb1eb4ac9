/**
 * Adds, promotes and removes members. Each change is checked against a list of the members, and is
 * made only if that list is still current.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import type { EtcdMember } from '../../client/messages.ts'
import { METHODS } from '../../client/methods.ts'
import { formatEtcdId } from '../../member-probes.ts'
import type { Ask } from '../any-member.ts'
import type { InitialMember } from '../etcd-arguments.ts'
import { ChangeLock } from './change-lock.ts'
import { lastVoter, stillRuns, tooMany } from './change-refusals.ts'
import { assertMayGrow, assertMayShrink, type IsAvailable } from './majority-check.ts'

/** More voters make writes slower, and do not make the cluster safer. */
const MEMBERS_MAX = 5
/**
 * If a node's new member is still a learner and not running this long after the node last announced
 * its join, the node is considered to have given up, and its member makes room for others.
 */
const JOIN_WITHIN_S = 60

export interface MemberChangesOptions {
  /** Sends each request once, and always to the same member. */
  readonly ask: Ask
  /** The prefix of the catalog. */
  readonly prefix: string
  /** Whether a member runs at any address, or a running node has its data. It is then never replaced. */
  readonly isRunning: (member: EtcdMember) => Promise<boolean>
  readonly isAvailable: IsAvailable
}

/** What a node needs to start its member. */
export interface Admission {
  /** The member's id, in hexadecimal. */
  readonly memberId: string
  readonly initialCluster: readonly InitialMember[]
}

/**
 * `Membership` describes the methods. They reject with a `RegistryError` if the change is refused, and
 * with an `EtcdFailure` if the member that is asked fails.
 */
export class MemberChanges {
  readonly #options: MemberChangesOptions

  constructor(options: MemberChangesOptions) {
    this.#options = options
  }

  async add(id: string, url: string): Promise<Admission> {
    const { ask, isRunning, isAvailable } = this.#options
    await this.announceJoin(url)
    let members = await this.#list()
    const earlier = members.filter(
      (member) => member.name === id || (isStarted(member) && member.peerURLs.includes(url)),
    )
    for (const member of earlier) if (await isRunning(member)) throw stillRuns(member)
    for (const member of earlier) members = await this.#remove(member, members)
    const own = members.find(({ peerURLs }) => peerURLs.includes(url))
    if (own) return admissionOf(own, { id, members })

    for (const learner of members.filter(({ isLearner }) => isLearner)) {
      if (await this.#isAbandoned(learner)) members = await this.#remove(learner, members)
    }
    if (members.length >= MEMBERS_MAX) throw tooMany(MEMBERS_MAX)
    await assertMayGrow(members.filter(hasVote), isAvailable)
    const lock = new ChangeLock(ask, members)
    const added = await lock.send(METHODS.memberAdd, { peerURLs: [url], isLearner: true })
    // If the learner is removed again, the same list returns, and needs the same lock.
    await lock.release()
    return admissionOf(added.member, { id, members: added.members })
  }

  async announceJoin(url: string): Promise<void> {
    const { ask } = this.#options
    const { ID: lease } = await ask(METHODS.grant, { ID: 0, TTL: JOIN_WITHIN_S })
    const put = { key: this.#joinKeyOf(url), value: Buffer.from(''), lease }
    await ask(METHODS.txn, { compare: [], success: [{ request_put: put }] })
  }

  async promote(id: string): Promise<void> {
    const members = await this.#list()
    const { ID, isLearner } = memberOf(id, members)
    if (!isLearner) return
    await new ChangeLock(this.#options.ask, members).send(METHODS.memberPromote, { ID })
  }

  async remove(id: string): Promise<void> {
    const members = await this.#list()
    const member = members.find(({ name }) => name === id)
    if (member) await this.#remove(member, members)
  }

  async #list(): Promise<readonly EtcdMember[]> {
    return (await this.#options.ask(METHODS.memberList, {})).members
  }

  /** Returns the remaining members. */
  async #remove(
    member: EtcdMember,
    members: readonly EtcdMember[],
  ): Promise<readonly EtcdMember[]> {
    const { ask, isAvailable } = this.#options
    const remaining = members.filter((other) => other !== member)
    if (hasVote(member)) {
      const voters = remaining.filter(hasVote)
      if (voters.length === 0) throw lastVoter(member.name)
      await assertMayShrink(voters, isAvailable)
    }
    await new ChangeLock(ask, members).send(METHODS.memberRemove, { ID: member.ID })
    return remaining
  }

  #joinKeyOf(url: string): Buffer {
    return Buffer.from(`${this.#options.prefix}/!join/${url}`)
  }

  async #isAbandoned(learner: EtcdMember): Promise<boolean> {
    const { ask, isRunning } = this.#options
    if (isStarted(learner) && (await isRunning(learner))) return false
    const key = this.#joinKeyOf(learner.peerURLs[0] ?? '')
    return (await ask(METHODS.range, { key })).kvs.length === 0
  }
}

function isStarted({ name }: EtcdMember): boolean {
  return name !== ''
}

export function hasVote({ isLearner }: EtcdMember): boolean {
  return !isLearner
}

export function memberOf(id: string, members: readonly EtcdMember[]): EtcdMember {
  const member = members.find(({ name }) => name === id)
  if (member) return member
  const message = `The catalog has no member on the node "${id}"; GET /registry/v1/cluster lists its members.`
  throw new RegistryError('member_not_found', message, { details: { id } })
}

function admissionOf(
  { ID }: EtcdMember,
  { id, members }: { readonly id: string; readonly members: readonly EtcdMember[] },
): Admission {
  return {
    memberId: formatEtcdId(ID),
    initialCluster: members.flatMap((member) =>
      member.peerURLs.map((url) => ({ name: member.ID === ID ? id : member.name, url })),
    ),
  }
}
