/**
 * A model of one lease, one client that renews it, and two nodes that try to expire it. Each of them
 * may pause between any two steps. After an election, the deposed leader still renews and reports times,
 * until it catches up. A load balancer may send each call to any member.
 *
 * @module
 */

import type { expiryStep, RecordReading, renewalStep, TimeReading } from '../expiry-rules.ts'
import type { LeasePhase } from '../lease-record.ts'

export interface ExpiryRules {
  readonly expiryStep: typeof expiryStep
  readonly renewalStep: typeof renewalStep
}

export interface Exploration {
  /** The shortest history in which the lease ends within the ttl of a confirmed renewal. */
  readonly violation: readonly string[] | undefined
  /** The kinds of event that have occurred. */
  readonly events: ReadonlySet<string>
}

/** A call in progress. A write takes effect only if the record is unchanged since it was read. */
type Call =
  | { readonly kind: 'idle' }
  | { readonly kind: 'renewed'; readonly term: string; readonly isWithinTtl: boolean }
  | {
      readonly kind: 'read'
      readonly record: RecordReading
      readonly times: readonly TimeReading[]
      readonly isUnchanged: boolean
    }
  | { readonly kind: 'write'; readonly phase: LeasePhase; readonly isUnchanged: boolean }
  | { readonly kind: 'revoke' }

/** The name of a leader is also its term. */
type Leader = 'first' | 'second'

interface World {
  readonly phase: LeasePhase | 'revoked'
  readonly leader: Leader
  /** The leader that has written the phase. */
  readonly writer: Leader
  /** Whether the deposed leader has become a follower with all writes. */
  readonly hasCaughtUp: boolean
  /** Whether the ttl has passed since each leader was elected, or has last renewed the lease. */
  readonly isOverdue: Readonly<Record<Leader, boolean>>
  /** Whether the ttl of a confirmed renewal is still running. */
  readonly isPromised: boolean
  /** The first call is that of the client. */
  readonly calls: readonly Call[]
}

type Transition = readonly [event: string, next: World]

/** Stands for all revisions that a leader writes. */
const REVISION: Readonly<Record<Leader, number>> = { first: 1, second: 2 }
const IDLE: Call = { kind: 'idle' }
const START: World = {
  phase: 'live',
  leader: 'first',
  writer: 'first',
  hasCaughtUp: false,
  isOverdue: { first: false, second: false },
  isPromised: true,
  calls: [IDLE, IDLE, IDLE],
}

/** Visits every reachable state, breadth first. */
export function explore(rules: ExpiryRules): Exploration {
  const events = new Set<string>()
  const reached = new Map([[JSON.stringify(START), { world: START, history: [] as string[] }]])
  for (const { world, history } of reached.values()) {
    const hasEnded = world.phase === 'expired' || world.phase === 'revoked'
    if (hasEnded && world.isPromised) return { violation: history, events }
    const ofCalls = world.calls.flatMap((_, at) => stepsOf(world, at, rules))
    for (const [event, next] of [...ofEnvironment(world), ...ofCalls]) {
      events.add(event)
      const key = JSON.stringify(next)
      if (!reached.has(key)) reached.set(key, { world: next, history: [...history, event] })
    }
  }
  return { violation: undefined, events }
}

function ofEnvironment(world: World): Transition[] {
  const calls = world.calls.map((call) =>
    call.kind === 'renewed' ? { ...call, isWithinTtl: false } : call,
  )
  const later: Transition = [
    'a ttl passes',
    { ...world, calls, isOverdue: { first: true, second: true }, isPromised: false },
  ]
  if (world.leader === 'second')
    return [later, ['the deposed leader catches up', { ...world, hasCaughtUp: true }]]
  return [
    later,
    [
      'an election',
      { ...world, leader: 'second', isOverdue: { ...world.isOverdue, second: false } },
    ],
  ]
}

function stepsOf(world: World, at: number, rules: ExpiryRules): Transition[] {
  const { phase, leader } = world
  const call = world.calls[at] ?? IDLE
  if (phase === 'revoked') return []
  const record = {
    phase,
    ttlMs: 7_000,
    modRevision: REVISION[world.writer],
    member: leader,
    term: leader,
  }
  const then = (next: Call, changes: Partial<World> = {}): World => {
    const changed = { ...world, ...changes }
    return { ...changed, calls: changed.calls.with(at, next) }
  }
  const members = [...new Set<Leader>(['first', leader])]
  if (call.kind === 'revoke') return [['revoked', then(IDLE, { phase: 'revoked' })]]
  if (call.kind === 'write') {
    if (!call.isUnchanged) return [['a write fails', then(IDLE)]]
    const calls = world.calls.map((one) =>
      'isUnchanged' in one ? { ...one, isUnchanged: false } : one,
    )
    return [[`written: ${call.phase}`, then(IDLE, { phase: call.phase, writer: leader, calls })]]
  }
  if (call.kind === 'renewed') {
    const step = rules.renewalStep({ seconds: 7, term: call.term }, record)
    const isPromised = world.isPromised || (step === 'confirm' && call.isWithinTtl)
    return [[`the client decides: ${step}`, then(callFor(step, true), { isPromised })]]
  }
  if (call.kind === 'read') {
    return timesIn(world).map(([time, hasCaughtUp]) => {
      const step = rules.expiryStep(call.record, [...call.times, time])
      // Only one member is not that of the record, so its last answer stands for all of them.
      if (step === 'ask')
        return ['a node asks again', then({ ...call, times: [time] }, { hasCaughtUp })]
      return [`a node decides: ${step}`, then(callFor(step, call.isUnchanged), { hasCaughtUp })]
    })
  }
  if (at > 0)
    return [['a node reads', then({ kind: 'read', record, times: [], isUnchanged: true })]]
  return members.map((term) => [
    `renewed at the ${term} leader`,
    then(
      { kind: 'renewed', term, isWithinTtl: true },
      { isOverdue: { ...world.isOverdue, [term]: false } },
    ),
  ])
}

/** The possible answers about the time, and whether the deposed leader has caught up after each. */
function timesIn({ leader, isOverdue, hasCaughtUp }: World): [TimeReading, boolean][] {
  const timeOf = (member: Leader): TimeReading => ({
    member,
    remainingMs: isOverdue[member] ? -1 : 0,
    revision: REVISION[member],
  })
  const current = timeOf(leader)
  if (leader === 'first') return [[current, false]]
  if (hasCaughtUp)
    return [
      [current, true],
      [{ ...current, member: 'first' }, true],
    ]
  return [
    [current, false],
    [timeOf('first'), false],
    // etcd fills in the header after it has taken the time.
    [{ ...timeOf('first'), revision: REVISION.second }, true],
  ]
}

function callFor(step: ReturnType<ExpiryRules[keyof ExpiryRules]>, isUnchanged: boolean): Call {
  if (step === 'revoke') return { kind: 'revoke' }
  const isWrite = step === 'live' || step === 'expiring' || step === 'expired'
  return isWrite ? { kind: 'write', phase: step, isUnchanged } : IDLE
}
