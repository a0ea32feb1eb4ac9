/**
 * Compares the database of this node's member with those of the other members, at their raft ports.
 * A member serves no request while it computes a hash. So the members are asked one at a time, the
 * leader last, and only until a majority agrees.
 *
 * @module
 */

import { LinkedSignal, tryJson, type Clock } from '@rollcall/runtime'
import { Type } from 'typebox'
import { Value } from 'typebox/value'
import { unlessFailed } from '../client/etcd-failure.ts'
import type { EtcdMember, MemberStatus } from '../client/messages.ts'
import { METHODS } from '../client/methods.ts'
import { AnyMember } from '../member/any-member.ts'
import { PEER_NAME, socketUrl } from '../member/client-socket.ts'
import { bodyOf, membersAt, type RaftRequest, type RaftTls } from '../member/raft-api.ts'
import { judgeHashes, type DatabaseHash, type HashVerdict, type NamedHash } from './hash-verdict.ts'

/** In a request, stands for the newest revision of the member. */
const NEWEST = 0
/** The revision of an etcd without any write. */
const EMPTY_REVISION = 1
/** Another member gets this time for its hash, plus a multiple of what this member has needed. */
const PATIENCE = { ms: 10_000, factor: 20 }
/** A member refuses a revision that it has not applied yet, which costs it nothing. */
const CATCH_UP = { tries: 5, everyMs: 100 }

/** etcd omits fields that are 0. */
const HashAnswer = Type.Object({
  header: Type.Object({ revision: Type.Integer() }),
  hash: Type.Optional(Type.Integer()),
  compact_revision: Type.Optional(Type.Integer()),
})
const VersionAnswer = Type.Object({ etcdserver: Type.String() })

export interface CompareOptions {
  /** The client endpoint of this node's member. */
  readonly url: string
  /** The folder of its sockets. */
  readonly sockets: string
  readonly tls?: RaftTls | undefined
  readonly clock: Clock
  readonly signal: AbortSignal
}

export interface Comparison {
  readonly verdict: HashVerdict
  /** How long this node's member has needed for its hash. Absent if it has computed none. */
  readonly hashMs?: number
}

/** The raft port of a member, and the version of its etcd. */
interface HashSource extends RaftRequest {
  readonly version: string
}

interface TimedHash extends DatabaseHash {
  readonly tookMs: number
}

/** Returns undefined if this node's member does not answer, or has not received any data yet. */
export async function compareHashes(options: CompareOptions): Promise<Comparison | undefined> {
  using member = new AnyMember([options.url], options.clock)
  const status = await unlessFailed(member.ask(METHODS.status, {}))
  const members = await membersAt({ url: peerUrlOf(options) })
  if (!status || !members || Number(status.header?.revision) <= EMPTY_REVISION) return undefined
  const voters = members.filter(({ isLearner }) => !isLearner)
  return await compareWith(voters, status, options)
}

async function compareWith(
  voters: readonly EtcdMember[],
  { header, leader, version }: MemberStatus,
  options: CompareOptions,
): Promise<Comparison> {
  const peers = voters
    .filter(({ ID }) => ID !== header?.member_id)
    .toSorted((one, other) => Number(one.ID === leader) - Number(other.ID === leader))
  const hasVote = peers.length < voters.length
  const others: NamedHash[] = []
  let verdict: HashVerdict = { kind: hasVote && peers.length === 0 ? 'sound' : 'unknown' }
  let own: TimedHash | undefined
  for (const peer of peers) {
    const source = await sourceOf(peer, [header?.member_id, peer.ID], options)
    if (!source) continue
    own ??= await ownHash(version, options)
    if (!own) break
    const hash = await peerHash(source, own, options)
    if (hash) others.push({ ...hash, name: peer.name })
    verdict = judgeHashes({ own, hasVote, voters: voters.length, others })
    if (verdict.kind === 'sound' || verdict.kind === 'damaged') break
  }
  return { verdict, ...(own && { hashMs: own.tookMs }) }
}

/**
 * Returns undefined unless the etcd at the address of `peer` answers and lists all of `ids`. The id
 * of the cluster would prove too little: a recovered cluster keeps it, but has another history.
 */
async function sourceOf(
  { peerURLs }: EtcdMember,
  ids: readonly (string | undefined)[],
  { tls }: CompareOptions,
): Promise<HashSource | undefined> {
  const url = peerURLs.find((one) => one.startsWith('http'))
  if (url === undefined) return undefined
  const listed = (await membersAt({ url, tls })) ?? []
  if (!ids.every((id) => listed.some(({ ID }) => ID === id))) return undefined
  const answer = tryJson((await bodyOf({ url, tls }, '/version')) ?? '')
  return Value.Check(VersionAnswer, answer) ? { url, tls, version: answer.etcdserver } : undefined
}

async function ownHash(version: string, options: CompareOptions): Promise<TimedHash | undefined> {
  const { clock, signal } = options
  const startedMs = clock.monotonicMs()
  const hash = await hashAt({ url: peerUrlOf(options), version, signal }, NEWEST)
  return hash && { ...hash, tookMs: clock.monotonicMs() - startedMs }
}

async function peerHash(
  source: HashSource,
  own: TimedHash,
  { clock, signal }: CompareOptions,
): Promise<DatabaseHash | undefined> {
  using limited = new LinkedSignal(signal)
  const withinMs = PATIENCE.ms + PATIENCE.factor * own.tookMs
  limited.limit(clock, withinMs, new Error('The member did not answer.'))
  // An idle cluster is compacted up to its newest revision. Asked for that revision by its number,
  // etcd refuses, or returns a hash that it has stored during the compaction.
  const revision = own.revision > own.compactRevision ? own.revision : NEWEST
  for (let tries = 0; tries < CATCH_UP.tries; tries += 1) {
    const hash = await hashAt({ ...source, signal: limited.signal }, revision)
    if (hash) return hash
    if (!(await clock.sleep(CATCH_UP.everyMs, limited.signal))) break
  }
  return undefined
}

async function hashAt(source: HashSource, revision: number): Promise<DatabaseHash | undefined> {
  const request = { ...source, body: JSON.stringify({ revision }) }
  const answer = tryJson((await bodyOf(request, '/members/hashkv')) ?? '')
  if (!Value.Check(HashAnswer, answer)) return undefined
  return {
    hash: answer.hash ?? 0,
    revision: revision === NEWEST ? answer.header.revision : revision,
    compactRevision: answer.compact_revision ?? 0,
    version: source.version,
  }
}

function peerUrlOf({ sockets }: CompareOptions): string {
  return socketUrl(sockets, PEER_NAME)
}
