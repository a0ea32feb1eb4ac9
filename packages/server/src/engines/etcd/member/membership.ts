/**
 * Changes the membership of an etcd cluster whose members are run by this cluster's nodes. Each
 * member's name is its node's id.
 *
 * A member has two URLs: its address, and a stable name that never changes. The stable name is a
 * Unix socket on each of the other nodes. While the other members know only an outdated address of
 * the member, their nodes relay from that socket to the member.
 *
 * etcd allows only one new member at a time, and a change needs enough available members. So every
 * call is a single attempt, and the caller retries.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { unavailable } from '../../../catalog/engine/refusals.ts'
import { EtcdFailure } from '../client/etcd-failure.ts'
import type { EtcdMember } from '../client/messages.ts'
import { formatMemberId } from '../member-probes.ts'
import { METHODS, type Method } from '../client/methods.ts'
import type { InitialMember } from './etcd-arguments.ts'
import { assertMayGrow, assertMayShrink, type IsAvailable } from './majority-check.ts'

/** More voters make writes slower, and do not make the cluster safer. */
const MEMBERS_MAX = 5
/**
 * If a node's new member is still a learner and not running this long after the node last announced
 * its join, the node is considered to have given up, and its member makes room for others.
 */
const JOIN_WITHIN_S = 60

export type Ask = <Request, Response>(
  method: Method<Request, Response>,
  request: Request,
) => Promise<Response>

export interface MembershipOptions {
  /** Sends a request once, to any member. Rejects with an `EtcdFailure`. */
  readonly ask: Ask
  /** The prefix of the catalog. */
  readonly prefix: string
  /** `https` if the members use certificates. */
  readonly scheme: 'http' | 'https'
  /** Whether a member runs at any address, or a running node has its data. It is then never replaced. */
  readonly isRunning: (member: EtcdMember) => Promise<boolean>
  readonly isAvailable: IsAvailable
}

/** A node that wants a member: its id, and the address at which the other members reach it. */
export interface Candidate {
  readonly id: string
  readonly raft: string
}

/** What a node needs to start its member. */
export interface Admission {
  /** The member's id, in hexadecimal. */
  readonly memberId: string
  readonly initialCluster: readonly InitialMember[]
}

/** Where the other members shall reach a member. */
export interface MemberAddress {
  /** The member's id in etcd. */
  readonly ID: string
  readonly raft: string
  /**
   * Whether the member gets its stable name. A 0.2.0 node cannot join a cluster whose members have
   * such names.
   */
  readonly isNamed: boolean
}

/** Returns the file name of the socket that stands for the member with this hexadecimal id. */
export function stableName(memberId: string): string {
  return `${memberId}:1`
}

export function hasStableName({ ID, peerURLs }: EtcdMember): boolean {
  return peerURLs.includes(stableUrl(ID))
}

function stableUrl(ID: string): string {
  return `unix://${stableName(formatMemberId(ID))}`
}

export class Membership {
  readonly #options: MembershipOptions

  constructor(options: MembershipOptions) {
    this.#options = options
  }

  async list(): Promise<readonly EtcdMember[]> {
    return (await this.#send(METHODS.memberList, {})).members
  }

  /**
   * Adds a learner for a node without data. An earlier member with the same name or address is
   * removed first: its data is lost, so it cannot return. Rejects with `already_exists` if that member
   * runs, and with `join_in_progress` while another node joins.
   */
  async add({ id, raft }: Candidate): Promise<Admission> {
    const url = this.urlOf(raft)
    await this.announceJoin(raft)
    const isEarlier = (member: EtcdMember) =>
      member.name === id || (isStarted(member) && member.peerURLs.includes(url))
    const listed = await this.list()
    for (const earlier of listed.filter(isEarlier)) {
      if (await this.#options.isRunning(earlier)) throw stillRuns(earlier)
      await this.#assertRemovable(earlier, listed)
    }
    const members = await this.#without(listed, isEarlier)
    const own = members.find(({ peerURLs }) => peerURLs.includes(url))
    if (own) return admissionOf(own, { id, members })
    const abandoned = await Promise.all(members.map((member) => this.#isAbandoned(member)))
    const others = await this.#without(members, (member) => abandoned[members.indexOf(member)])
    if (others.length >= MEMBERS_MAX) throw tooMany()
    await assertMayGrow(others.filter(hasVote), this.#options.isAvailable)
    const added = await this.#send(METHODS.memberAdd, { peerURLs: [url], isLearner: true })
    return admissionOf(added.member, { id, members: added.members })
  }

  /**
   * Writes a leased key, which shows that the node at this address is starting its member. The node
   * repeats the call while the member copies the catalog.
   */
  async announceJoin(raft: string): Promise<void> {
    const { ID: lease } = await this.#send(METHODS.grant, { ID: 0, TTL: JOIN_WITHIN_S })
    const put = { key: this.#joinKeyOf(this.urlOf(raft)), value: Buffer.from(''), lease }
    await this.#send(METHODS.txn, { compare: [], success: [{ request_put: put }] })
  }

  /** Returns the size of the database of the member that answers. */
  async databaseBytes(): Promise<number> {
    return Number((await this.#send(METHODS.status, {})).dbSize)
  }

  /** Gives a learner a vote. Rejects with `not_in_sync` while it copies the catalog. */
  async promote(id: string): Promise<void> {
    const member = memberOf(id, await this.list())
    if (member.isLearner) await this.#send(METHODS.memberPromote, { ID: member.ID })
  }

  /** Returns false if the node has no member. Rejects with `last_voter` and `unavailable`. */
  async remove(id: string): Promise<boolean> {
    const members = await this.list()
    const member = members.find(({ name }) => name === id)
    if (!member) return false
    await this.#assertRemovable(member, members)
    await this.#send(METHODS.memberRemove, { ID: member.ID })
    return true
  }

  /**
   * Tells the other members a member's new address. If another member had this address, that member
   * keeps only its stable name until it reports its own address.
   *
   * Never updates a learner: etcd would list it as a voter from then on, but never give it a vote.
   */
  async move({ ID, raft, isNamed }: MemberAddress): Promise<void> {
    const url = this.urlOf(raft)
    const members = await this.list()
    const own = members.find((member) => member.ID === ID)
    if (!own || own.isLearner) return
    const peerURLs = isNamed || hasStableName(own) ? [url, stableUrl(ID)] : [url]
    if (peerURLs.every((wanted) => own.peerURLs.includes(wanted))) return
    const earlier = members.find((member) => member !== own && member.peerURLs.includes(url))
    if (earlier?.isLearner === true) return
    if (earlier) {
      await this.#send(METHODS.memberUpdate, { ID: earlier.ID, peerURLs: [stableUrl(earlier.ID)] })
    }
    await this.#send(METHODS.memberUpdate, { ID, peerURLs })
  }

  /** Returns the node whose member leads; undefined if there is none. */
  async leader(): Promise<string | undefined> {
    const [members, { leader }] = await Promise.all([this.list(), this.#send(METHODS.status, {})])
    return members.find(({ ID }) => ID === leader)?.name
  }

  /** Hands the leadership over, and returns the new leader. Only the leading member accepts this. */
  async transfer(to: string | undefined): Promise<string> {
    const members = (await this.list()).filter(hasVote)
    const { leader } = await this.#send(METHODS.status, {})
    const next = to === undefined ? members.find(({ ID }) => ID !== leader) : memberOf(to, members)
    if (!next) throw lastVoter(members[0]?.name ?? '')
    if (next.ID !== leader) await this.#send(METHODS.moveLeader, { targetID: next.ID })
    return next.name
  }

  urlOf(raft: string): string {
    return `${this.#options.scheme}://${raft}`
  }

  async #assertRemovable(member: EtcdMember, members: readonly EtcdMember[]): Promise<void> {
    if (member.isLearner) return
    const remaining = members.filter((other) => other !== member && hasVote(other))
    if (remaining.length === 0) throw lastVoter(member.name)
    await assertMayShrink(remaining, this.#options.isAvailable)
  }

  /** Removes the members that `isOld` selects, and returns the others. */
  async #without(
    members: readonly EtcdMember[],
    isOld: (member: EtcdMember) => boolean | undefined,
  ): Promise<readonly EtcdMember[]> {
    for (const { ID } of members.filter(isOld)) await this.#send(METHODS.memberRemove, { ID })
    return members.filter((member) => isOld(member) !== true)
  }

  #joinKeyOf(url: string): Buffer {
    return Buffer.from(`${this.#options.prefix}/!join/${url}`)
  }

  async #isAbandoned(member: EtcdMember): Promise<boolean> {
    if (!member.isLearner || (isStarted(member) && (await this.#options.isRunning(member))))
      return false
    const key = this.#joinKeyOf(member.peerURLs[0] ?? '')
    return (await this.#send(METHODS.range, { key })).kvs.length === 0
  }

  async #send<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
  ): Promise<Response> {
    try {
      return await this.#options.ask(method, request)
    } catch (error) {
      throw error instanceof EtcdFailure ? refusalOf(error) : error
    }
  }
}

function isStarted({ name }: EtcdMember): boolean {
  return name !== ''
}

function hasVote({ isLearner }: EtcdMember): boolean {
  return !isLearner
}

function memberOf(id: string, members: readonly EtcdMember[]): EtcdMember {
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
    memberId: formatMemberId(ID),
    initialCluster: members.flatMap((member) =>
      member.peerURLs.map((url) => ({ name: member.ID === ID ? id : member.name, url })),
    ),
  }
}

function stillRuns({ name }: EtcdMember): RegistryError {
  const message = `The member "${name}" of the catalog is running, and has the same id or raft address as the new member; choose another --id and --raft.`
  return new RegistryError('already_exists', message, { details: { id: name } })
}

function tooMany(): RegistryError {
  const message = `The catalog already has ${MEMBERS_MAX} members, the maximum; start this node without --raft, so that it uses the existing members.`
  return new RegistryError('limit_exceeded', message, {
    details: { what: 'members', limit: MEMBERS_MAX, actual: MEMBERS_MAX + 1 },
  })
}

function lastVoter(id: string): RegistryError {
  const message = `The node "${id}" is the only voting member of the catalog; let another node join first.`
  return new RegistryError('last_voter', message, { details: { id } })
}

/** Translates etcd's errors for a membership change. */
function refusalOf(failure: EtcdFailure): RegistryError {
  const { message } = failure
  return REFUSALS.find(([text]) => message.includes(text))?.[1]() ?? failure.refusal()
}

const REFUSALS: readonly (readonly [string, () => RegistryError])[] = [
  [
    'too many learner members',
    () =>
      new RegistryError(
        'join_in_progress',
        'Another node is joining the catalog; try again in a few seconds.',
      ),
  ],
  [
    'in sync with leader',
    () =>
      new RegistryError(
        'not_in_sync',
        'The new member is still copying the catalog; try again in a second.',
      ),
  ],
  // Only members that run with etcd's own check give this answer.
  [
    'unhealthy cluster',
    () =>
      unavailable(
        'etcd changes its members only while all of them run, and some seconds after each start; try again. If a member has failed, start or remove it.',
        'unhealthy',
      ),
  ],
  [
    'not leader',
    () =>
      unavailable(
        'Another node is now the leader of the catalog; send the request there.',
        'not_leader',
      ),
  ],
]
