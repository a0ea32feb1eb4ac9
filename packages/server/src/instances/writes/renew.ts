/**
 * Renews instances. This is the hot path: one look-up, and one move in the wheel.
 *
 * @module
 */

import { noteReport } from '../liveness/overdue.ts'
import type { InstanceRef } from '../record/instance-key.ts'
import { REFRESH_MS } from '../constants.ts'
import { claim, isStale, refresh, watchDeadline } from '../liveness/deadline.ts'
import type { Entry } from '../table/entry.ts'
import { find } from '../table/find.ts'
import { checkProcessStart, compareProcess } from '../record/lifetime.ts'
import type { PlaneCore } from '../plane-core.ts'
import { isLive, type Content } from '../record/record.ts'
import { noteDirect } from '../liveness/grace.ts'

/**
 * The registration that the client expects the node to have. If the node has a different
 * registration, the renewal fails.
 */
export interface ExpectedRegistration {
  readonly session?: number | undefined
  /** The content version of the client's last registration. */
  readonly content?: number | undefined
}

export type Renewal =
  | { readonly outcome: 'renewed'; readonly entry: Entry }
  | { readonly outcome: 'missing' }
  | { readonly outcome: 'superseded'; readonly entry: Entry }

/** The results of a batch of renewals, by their index in the request. */
export interface BatchRenewal {
  readonly missing: readonly number[]
  readonly superseded: readonly number[]
  /** The node id of the home of each renewed instance. */
  readonly homes: ReadonlyMap<number, string>
}

const MISSING: Renewal = { outcome: 'missing' }

/** Extends the deadline, or returns why it did not. Throws `ambiguous_zone`. */
export function renew(core: PlaneCore, ref: InstanceRef, expected: ExpectedRegistration): Renewal {
  const nowMs = core.time.nowMs()
  checkProcessStart(expected.session)
  const renewal = renewFound(core, find(core, ref), { expected, nowMs })
  core.options.metrics.renewals[renewal.outcome].inc()
  return renewal
}

/**
 * Renews a live instance and returns its entry. If the instance is not live, does nothing and
 * counts no renewal in the metrics.
 */
export function renewLive(core: PlaneCore, ref: InstanceRef): Entry | undefined {
  const nowMs = core.time.nowMs()
  const entry = find(core, ref)
  if (!entry || !isLive(entry.record)) return undefined
  renewEntry(core, entry, nowMs)
  core.options.metrics.renewals.renewed.inc()
  return entry
}

/**
 * Renews many instances, and returns the results in the order of the request. Throws for an invalid
 * item before any deadline moves.
 */
export function renewMany(
  core: PlaneCore,
  items: readonly (InstanceRef & ExpectedRegistration)[],
): readonly Renewal[] {
  const nowMs = core.time.nowMs()
  for (const { session: processStartMs } of items) checkProcessStart(processStartMs)
  const entries = items.map((item) => find(core, item))
  const counts = { renewed: 0, missing: 0, superseded: 0 }
  const renewals = items.map((expected, at) => {
    const renewal = renewFound(core, entries[at], { expected, nowMs })
    counts[renewal.outcome] += 1
    return renewal
  })
  for (const outcome of OUTCOMES) core.options.metrics.renewals[outcome].inc(counts[outcome])
  return renewals
}

const OUTCOMES = ['renewed', 'missing', 'superseded'] as const

function renewFound(
  core: PlaneCore,
  entry: Entry | undefined,
  { expected, nowMs }: { readonly expected: ExpectedRegistration; readonly nowMs: number },
): Renewal {
  const renewal = entry ? outcomeOf(entry, expected) : MISSING
  if (renewal.outcome === 'renewed') renewEntry(core, renewal.entry, nowMs)
  return renewal
}

function outcomeOf(
  entry: Entry,
  { session: processStartMs, content }: ExpectedRegistration,
): Renewal {
  const { record } = entry
  const order = compareProcess(processStartMs, record.life)
  if (order === 'older') return { outcome: 'superseded', entry }
  if (order === 'newer' || !isLive(record)) return MISSING
  if (content !== undefined && !isLatestContent(record.content, content, order === 'same')) {
    return MISSING
  }
  return { outcome: 'renewed', entry }
}

/**
 * True when this node has the latest content that the client registered, with or without an
 * operator's patch. Otherwise the client has to register again: this node may lack a later
 * registration from another node, or an earlier registration or a patch may have won because clocks
 * differ.
 *
 * A client without a process start may name an older version, since another process may have
 * registered in between.
 */
function isLatestContent(
  { contentVersion, clientVersion }: Content,
  named: number,
  isSameProcess: boolean,
): boolean {
  if (named === clientVersion.at || named === contentVersion.at) return true
  return named < clientVersion.at && !isSameProcess
}

/** Renews a live entry. If this node is not its home, forwards the renewal or claims the entry. */
export function renewEntry(core: PlaneCore, entry: Entry, nowMs: number): void {
  if (entry.record.content?.persistence) noteReport(core, entry, nowMs)
  extend(core, entry, nowMs)
}

/**
 * Like `renewEntry`, but does not count as a report of a persistent instance.
 */
function extend(core: PlaneCore, entry: Entry, nowMs: number): void {
  const { record } = entry
  if (!isLive(record) || !core.canLapse(entry)) return
  noteDirect(entry, nowMs)
  core.renewed(entry, nowMs)
  if (entry.home?.standing === 'own') {
    core.wheel.schedule(entry, nowMs + record.content.ttlMs)
    if (isStale(core, record)) refresh(core, entry)
    else if (record.content.ttlMs > REFRESH_MS) watchDeadline(core, entry)
  } else if (!core.neighbours.forward(entry, nowMs)) {
    claim(core, entry)
  }
}

/** Renews a live entry on behalf of its client, and makes this node the entry's home. */
export function renewAsHome(core: PlaneCore, entry: Entry, nowMs: number): void {
  if (core.isHome(entry)) return extend(core, entry, nowMs)
  core.renewed(entry, nowMs)
  claim(core, entry)
}
