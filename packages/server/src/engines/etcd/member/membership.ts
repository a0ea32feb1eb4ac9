/**
 * Changes the membership of an etcd cluster whose members are run by this cluster's nodes. Each
 * member's name is its node's id.
 *
 * A member has two URLs: its address, and a stable name that never changes. The stable name is a
 * Unix socket on each of the other nodes. While the other members know only an outdated address of
 * the member, their nodes relay from that socket to the member.
 *
 * Changes run one at a time, and need enough members that have been connected for five seconds. So
 * every call is a single attempt, and the caller retries.
 *
 * @module
 */

import { asRefusal } from '../client/etcd-failure.ts'
import type { EtcdMember } from '../client/messages.ts'
import { formatEtcdId } from '../member-probes.ts'
import { METHODS, type Method } from '../client/methods.ts'
import type { AnyMember } from './any-member.ts'
import { lastVoter, refusalOf } from './changes/change-refusals.ts'
import {
  hasVote,
  MemberChanges,
  memberOf,
  type Admission,
  type MemberChangesOptions,
} from './changes/member-changes.ts'

export interface MembershipOptions extends Omit<MemberChangesOptions, 'ask'> {
  readonly any: Pick<AnyMember, 'ask' | 'atOne'>
  /** `https` if the members use certificates. */
  readonly scheme: 'http' | 'https'
}

/** A node that wants a member: its id, and the address at which the other members reach it. */
export interface Candidate {
  readonly id: string
  readonly raft: string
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
  return `unix://${stableName(formatEtcdId(ID))}`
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
  add({ id, raft }: Candidate): Promise<Admission> {
    return this.#change((changes) => changes.add(id, this.urlOf(raft)))
  }

  /**
   * Writes a leased key, which shows that the node at this address is starting its member. The node
   * repeats the call while the member copies the catalog.
   */
  announceJoin(raft: string): Promise<void> {
    return this.#change((changes) => changes.announceJoin(this.urlOf(raft)))
  }

  /** Returns the size of the database of the member that answers. */
  async databaseBytes(): Promise<number> {
    return Number((await this.#send(METHODS.status, {})).dbSize)
  }

  /** Gives a learner a vote. Rejects with `not_in_sync` while it copies the catalog. */
  promote(id: string): Promise<void> {
    return this.#change((changes) => changes.promote(id))
  }

  /** Does nothing if the node has no member. Rejects with `last_voter` and `unavailable`. */
  remove(id: string): Promise<void> {
    return this.#change((changes) => changes.remove(id))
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

  /** If a member fails during a change, the next member starts again with the checks. */
  #change<T>(act: (changes: MemberChanges) => Promise<T>): Promise<T> {
    const options = this.#options
    return options.any.atOne((ask) => act(new MemberChanges({ ...options, ask }))).catch(refuse)
  }

  #send<Request, Response>(method: Method<Request, Response>, request: Request): Promise<Response> {
    return this.#options.any.ask(method, request).catch(refuse)
  }
}

function refuse(error: unknown): never {
  throw refusalOf(error) ?? asRefusal(error)
}
