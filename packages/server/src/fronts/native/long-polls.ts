/**
 * What the long polls of the native API wait for. Each function throws `too_many_watchers`, and
 * `shutting_down` when the node stops.
 *
 * @module
 */

import { WAIT_PATTERN } from '@rollcall/protocol'
import { allOf, andThen } from '@rollcall/runtime'
import type { FastifyReply } from 'fastify'
import { waitingOf, type WaitingRequest } from '../../http/waiting.ts'
import {
  changesKey,
  type Instances,
  type Kv,
  type KvChanges,
  type ServiceKey,
} from '../../operations/index.ts'
import type { InstanceFilter } from '../shared/requests/instance-filter.ts'
import type { PollWaits } from '../shared/poll-waits.ts'
import {
  sameInstances,
  type ServiceBodies,
  type ServiceBody,
} from '../shared/answers/service-bodies.ts'
import { leaderRevisionOf } from './coordination/leader-streams.ts'

const WAIT = new RegExp(WAIT_PATTERN)
const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000 }

interface Poll<State> {
  /** The state that the client has; undefined if it has none. */
  readonly after: State | undefined
  readonly waitMs: number
}

export interface ServicePoll extends Poll<string> {
  readonly key: ServiceKey
  readonly filter: InstanceFilter
}

export interface KvPoll extends Poll<number> {
  readonly prefix: string
  /** Limits the poll to this key instead of all keys with the prefix. */
  readonly key?: string | undefined
}

/**
 * Resolves with the service once its filtered instances differ from those of the client, or on
 * timeout. Throws `invalid_argument` for an invalid token.
 */
export async function pollService(
  { waits, bodies }: { readonly waits: PollWaits; readonly bodies: ServiceBodies },
  waiting: WaitingRequest,
  poll: ServicePoll,
): Promise<{ readonly body: ServiceBody; readonly isNews: boolean }> {
  const { instances } = waiting.operations
  const { key, filter } = poll
  const read = (): ServiceBody | Promise<ServiceBody> => bodies.get(instances, key, filter)
  if (hasServiceNews(instances, poll)) return { body: await read(), isNews: true }
  const reading = read()
  const first = reading instanceof Promise ? await reading : reading
  // The service may have changed while it was encoded.
  if (first !== reading && hasServiceNews(instances, poll))
    return { body: await read(), isNews: true }
  // The first change of an unknown service ends the poll, even if the filter excludes its instances.
  const differs = (body: ServiceBody): boolean =>
    first.known ? !sameInstances(first, body) : body.known
  const news = await waits.wait<ServiceBody>(waiting, poll.waitMs, (tell) => {
    const look = (): void =>
      void andThen(read(), (body) => {
        if (!first.known || differs(body)) tell(body)
      })
    return instances.subscribe(key, () => waits.soon(look))
  })
  if (news) return { body: news, isNews: true }
  // The token that is returned on timeout must not skip a change that is still being encoded.
  const body = await read()
  return { body, isNews: body !== first && differs(body) }
}

function hasServiceNews(instances: Instances, { key, after }: ServicePoll): boolean {
  const known = instances.revisionOf(key) !== undefined
  if (after === undefined) return known
  const resumption = instances.resume(key, after)
  if (resumption.kind === 'changes') return resumption.changes.changed.size > 0
  // If this node does not know the service, the client keeps waiting, whatever its token is.
  return known
}

/**
 * Resolves true once a key has changed since the revision of the client, or at once if the history
 * no longer reaches back that far; false on timeout.
 */
export async function pollKeys(
  waits: PollWaits,
  reply: FastifyReply,
  poll: KvPoll,
): Promise<boolean> {
  const { kv } = reply.request.operations.catalog
  if (hasKeyNews(kv, poll)) return true
  const news = await waits.wait<true>(waitingOf(reply), poll.waitMs, (tell) =>
    allOf(
      kv.subscribe(poll.prefix, (changes) => {
        if (concerns(changes, poll)) tell(true)
      }),
      kv.onRestart(() => tell(true)),
    ),
  )
  return news === true
}

function hasKeyNews(kv: Kv, poll: KvPoll): boolean {
  const { prefix, key, after } = poll
  const entry = key === undefined ? undefined : kv.get(key)
  if (entry) return after === undefined || entry.modRevision > after
  if (after === undefined) {
    return key === undefined && kv.list({ prefix, limit: 1 }).entries.length > 0
  }
  const changes = kv.changesSince(prefix, after)
  return !changes || changes.some((one) => concerns(one, poll))
}

function concerns(changes: KvChanges, { key }: KvPoll): boolean {
  return key === undefined || changesKey(changes, key)
}

/** Resolves true once there is another leader, or the leader has another value; false on timeout. */
export async function pollLeader(
  waits: PollWaits,
  reply: FastifyReply,
  { name, after = 0, waitMs }: Poll<number> & { readonly name: string },
): Promise<boolean> {
  const { leaders } = reply.request.operations.catalog
  const hasNews = (): boolean => leaderRevisionOf(leaders.first(name)) !== after
  if (hasNews()) return true
  const news = await waits.wait<true>(waitingOf(reply), waitMs, (tell) =>
    leaders.subscribe(name, () => {
      if (hasNews()) tell(true)
    }),
  )
  return news === true
}

/** Returns the duration of a long poll in milliseconds, at most `maxMs`; 0 if the parameter is absent. */
export function parseWait(text: string | undefined, maxMs: number): number {
  if (text === undefined) return 0
  const [, unit = 'ms'] = WAIT.exec(text) ?? []
  return Math.min(Number.parseInt(text, 10) * (UNITS[unit] ?? 1), maxMs)
}
