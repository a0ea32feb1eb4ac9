/**
 * Derives the true state of an instance from the events of its clients.
 *
 * @module
 */

import type { ClientEvent, KeyHistory } from './history.ts'

/** An interval in which an instance is alive, with its last heartbeat at one node. */
export interface LiveSpan {
  readonly fromMs: number
  readonly toMs: number
  /** The node that accepted the heartbeat at the start. */
  readonly node: string
  /** The time since which it has missed no heartbeat. */
  readonly sinceMs: number
}

/** An interval in which no process is alive for a key. */
export interface DeadSpan {
  readonly fromMs: number
  readonly toMs: number
}

/** A cancel that a node accepted. */
export interface Cancellation {
  readonly atMs: number
  readonly node: string
  /** It ends this life and all earlier ones. */
  readonly lifetime: number
  /** The time of the next accepted registration, or infinity. */
  readonly untilMs: number
  /** True when the client received the answer. */
  readonly answered: boolean
}

type Accepted = Extract<ClientEvent, { kind: 'accepted' }>

/** The live spans of the newest process of an instance. */
export function liveSpans(history: KeyHistory, heartbeatMs: number, endMs: number): LiveSpan[] {
  const spans: LiveSpan[] = []
  const lapseMs = 1.1 * heartbeatMs + 300
  let newest = -1
  // "A cancel absorbs everything of its lifetime, however late": renewals of an ended life do not
  // count, even at a node that does not know the cancel yet.
  const ended = new Set<number>()
  let lifetime = 0
  let open: { fromMs: number; node: string; sinceMs: number } | undefined
  const close = (atMs: number) => {
    if (open) spans.push({ ...open, toMs: Math.min(atMs, open.fromMs + lapseMs) })
    open = undefined
  }
  for (const event of history.clientEvents) {
    if (event.kind === 'started') {
      close(event.atMs)
      newest = event.process
    } else if (event.kind === 'accepted') {
      // Without a session, the cancel may be from any process.
      const ends = event.op === 'cancel' && (event.process === newest || !history.hasSession)
      if (ends) {
        close(event.atMs)
        ended.add(event.lifetime)
      } else if (event.process === newest) lifetime = event.lifetime
    } else if (event.process !== newest) {
      continue
    } else if (event.kind === 'answered' && event.op !== 'cancel' && !ended.has(lifetime)) {
      const isOnTime = open !== undefined && event.atMs - open.fromMs <= lapseMs
      const sinceMs = isOnTime && open ? open.sinceMs : event.atMs
      close(event.atMs)
      open = { fromMs: event.atMs, node: event.node, sinceMs }
    } else close(event.atMs)
  }
  close(endMs)
  return spans
}

/** The intervals between the end of the last process and the start of the next one. */
export function deadSpans({ clientEvents }: KeyHistory, endMs: number): DeadSpan[] {
  const spans: DeadSpan[] = []
  const alive = new Set<number>()
  let fromMs: number | undefined
  for (const { kind, atMs, process } of clientEvents) {
    if (kind === 'started') {
      if (fromMs !== undefined) spans.push({ fromMs, toMs: atMs })
      fromMs = undefined
      alive.add(process)
    } else if (kind === 'crashed' || kind === 'left' || kind === 'superseded') {
      if (alive.delete(process) && alive.size === 0) fromMs = atMs
    }
  }
  if (fromMs !== undefined) spans.push({ fromMs, toMs: endMs })
  return spans
}

/** The time of the last accepted registration or renewal up to a time. */
export function lastSignMs({ clientEvents }: KeyHistory, atMs: number): number {
  let lastMs = 0
  for (const event of clientEvents) {
    if (event.atMs > atMs) break
    if (event.kind === 'accepted' && event.op !== 'cancel') lastMs = event.atMs
  }
  return lastMs
}

export function cancellations({ clientEvents }: KeyHistory): Cancellation[] {
  return clientEvents.flatMap((event, at) => {
    if (event.kind !== 'accepted' || event.op !== 'cancel') return []
    const later = clientEvents.slice(at + 1)
    const next = later.find((each) => isRegistration(each, event))
    const isAnswered = later.some(
      (each) => each.kind === 'left' && each.process === event.process && each.acknowledged,
    )
    const { atMs, node, lifetime } = event
    const untilMs = next?.atMs ?? Number.POSITIVE_INFINITY
    return [{ atMs, node, lifetime, untilMs, answered: isAnswered }]
  })
}

/** Ignores late registrations of the cancelled life. */
function isRegistration(event: ClientEvent, cancel: Accepted): boolean {
  return event.kind === 'accepted' && event.op !== 'cancel' && event.lifetime > cancel.lifetime
}
