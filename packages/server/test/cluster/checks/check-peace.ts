/**
 * I1: connected nodes agree. And without any events, nodes only send heartbeats.
 *
 * @module
 */

import { REFRESH_MS } from '../../../src/instances/constants.ts'
import { ACK_FRESH_MS } from '../../../src/instances/replication/constants.ts'
import { changeTimes } from '../world/timeline.ts'
import {
  isServing,
  noTraffic,
  type ClientEvent,
  type History,
  type Path,
  type Traffic,
} from '../world/history.ts'
import type { CheckOptions, Violation } from './violation.ts'

/** Nodes that were connected for this long must agree. */
const AGREED_AFTER_MS = 20_000

/** Connected nodes must have and show the same at some time near the end of the run. */
export function checkAgreement(history: History): Violation[] {
  const { nodes, endMs } = history
  const fromMs = Math.max(0, endMs - AGREED_AFTER_MS)
  const settled = nodes.filter((node) => history.condition(node).always(fromMs, endMs, isServing))
  const found: Violation[] = []
  for (const [at, one] of settled.entries()) {
    for (const other of settled.slice(at + 1)) {
      const isJoined = history.path(one, other).always(fromMs, endMs, (path) => path !== 'none')
      const difference = isJoined ? differenceOf(history, one, other) : undefined
      if (difference === undefined) continue
      const { key, what } = difference
      found.push({ invariant: 'I1 converged', atMs: endMs, node: one, key, what })
    }
  }
  return found
}

function differenceOf(
  { finals }: History,
  one: string,
  other: string,
): { readonly key: string; readonly what: string } | undefined {
  let last: { readonly key: string; readonly what: string } | undefined
  for (const { records, shown, roots } of finals) {
    last = firstDifference(records.get(one), records.get(other), `${one} and ${other} hold`)
    last ??= firstDifference(shown.get(one), shown.get(other), `${one} and ${other} show`)
    if (!last && roots.get(one) !== roots.get(other)) {
      last = { key: '', what: `the digests of ${one} and ${other} differ, their records do not` }
    }
    if (!last) return undefined
  }
  return last
}

function firstDifference(
  left: ReadonlyMap<string, string> = new Map(),
  right: ReadonlyMap<string, string> = new Map(),
  who: string,
): { readonly key: string; readonly what: string } | undefined {
  for (const key of new Set([...left.keys(), ...right.keys()])) {
    const [one, other] = [left.get(key), right.get(key)]
    if (one !== other) return { key, what: `${who} ${one ?? 'nothing'} | ${other ?? 'nothing'}` }
  }
  return undefined
}

/** Time after the last fault or change after which no state changes any more. */
function quietAfterMs({ ttlMs }: CheckOptions): number {
  return 2 * ttlMs + 15_000
}

/** Nodes must not claim, hide, evict, send or sync instances after a long time without events. */
export function checkQuiet(history: History, options: CheckOptions): Violation[] {
  const clients = [...history.keys.values()].flatMap(({ clientEvents, overrides }) =>
    [...clientEvents.filter(isNewChange), ...overrides].map(({ atMs }) => atMs),
  )
  const faults = history.faults.map(({ atMs }) => atMs)
  const conditions = history.nodes.flatMap((node) => history.condition(node).times)
  const times = changeTimes(clients, faults, conditions, [history.endMs])
  const outageTimes = outages(history)
  const found: Violation[] = []
  times.forEach((atMs, index) => {
    const fromMs = atMs + quietAfterMs(options)
    const toMs = times[index + 1] ?? history.endMs
    for (let second = Math.ceil(fromMs / 1_000); second < Math.floor(toMs / 1_000); second += 1) {
      const heard = history.seconds[second] ?? noTraffic()
      // A node that cannot receive messages gets its changes again and again.
      const isTalking = !canAllTalk(history, 1_000 * second)
      const isRefreshed = history.endMs > REFRESH_MS
      // Protection removes held instances gradually, "15 % of the reference per ttl".
      const isHolding = holdsAny(history, 1_000 * second)
      const excused = {
        ...heard,
        ...((isTalking || isRefreshed || isHolding) && { records: 0 }),
        ...(isHolding && { hides: 0, evictions: 0 }),
        ...(hasClaimedInOutage(history, outageTimes, second) && { claims: 0, records: 0 }),
      }
      const noise =
        noiseOf({ ...excused, ...(isTalking && { syncMessages: 0 }) }) ??
        (isDirect(history, 1_000 * second) && !isRefreshed ? checkCost(history, second) : undefined)
      if (noise) found.push({ invariant: 'quiet', atMs: second * 1_000, what: noise })
    }
  })
  return found.slice(0, 1)
}

/** A claim is sent within this many seconds, even if a message is lost. */
const CLAIM_SENT_S = 2

/** True when a node has just claimed an instance while the link to its home seemed cut. */
function hasClaimedInOutage(
  history: History,
  outageTimes: readonly number[],
  second: number,
): boolean {
  for (let at = second - CLAIM_SENT_S; at <= second; at += 1) {
    const isOut = outageTimes.some((ms) => ms < (at + 1) * 1_000 && at * 1_000 < ms + ACK_FRESH_MS)
    if (isOut && (history.seconds[at]?.claims ?? 0) > 0) return true
  }
  return false
}

/** The times at which two nodes, without a third one to relay, lose so many beats that their link seems cut. */
function outages({ nodes, lostBeats }: History): number[] {
  if (nodes.length > 2) return []
  const repeated = lostBeats.filter(({ atMs, way }, at) =>
    lostBeats
      .slice(0, at)
      .some((before) => before.way === way && atMs - before.atMs < ACK_FRESH_MS / 2),
  )
  return repeated.map(({ atMs }) => atMs)
}

/** True when any node holds an instance. */
function holdsAny({ keys }: History, atMs: number): boolean {
  return [...keys.values()].some(({ views }) =>
    [...views.values()].some((each) => each.at(atMs - 1)?.held === true),
  )
}

function canAllTalk(history: History, atMs: number): boolean {
  return isEveryPath(history, atMs, (path) => path !== 'none')
}

function isDirect(history: History, atMs: number): boolean {
  return isEveryPath(history, atMs, (path) => path === 'direct')
}

/** True when `is` accepts all paths between running nodes. */
function isEveryPath(history: History, atMs: number, is: (path: Path) => boolean): boolean {
  const up = history.nodes.filter((node) => history.condition(node).at(atMs)?.isUp === true)
  return up.every((one) =>
    up.every((other) => one === other || is(history.path(one, other).at(atMs) ?? 'none')),
  )
}

/**
 * Checks the number of messages: one batch per second for each pair of nodes, and none for a renewal
 * at home. Allows twice as many, since the network loses messages.
 */
function checkCost(history: History, second: number): string | undefined {
  const { batches, forwarded } = history.seconds[second] ?? noTraffic()
  const { length } = history.nodes
  const allowed = 2 * length * (length - 1)
  if (batches > allowed) return `${batches} batches in a quiet second of ${length} nodes`
  const renewals = renewalsIn(history, { fromMs: (second - 2) * 1_000, toMs: (second + 1) * 1_000 })
  if (forwarded <= 2 * renewals) return undefined
  return `${forwarded} renewals were forwarded, but only ${renewals} were accepted at other nodes than their home`
}

/** Renewals that were accepted at other nodes than the home of the instance. */
function renewalsIn(history: History, { fromMs, toMs }: { fromMs: number; toMs: number }): number {
  let count = 0
  for (const { clientEvents, homes } of history.keys.values()) {
    for (const event of clientEvents) {
      if (event.atMs < fromMs || event.atMs >= toMs) continue
      if (event.kind !== 'accepted' || event.op === 'cancel') continue
      const home = homes.get(event.node)?.at(event.atMs)
      count += Number(home?.startsWith(`${event.node}#`) !== true)
    }
  }
  return count
}

/** True for events other than a renewal, which cause no messages between nodes. */
function isNewChange(event: ClientEvent): boolean {
  return !('op' in event) || (event.kind === 'accepted' && event.op !== 'renew')
}

function noiseOf(traffic: Traffic): string | undefined {
  const { records, syncMessages, claims, hides, evictions } = traffic
  const noise = { records, syncMessages, claims, hides, evictions }
  const heard = Object.entries(noise).filter(([, count]) => count > 0)
  if (heard.length === 0) return undefined
  return `there were no events for a long time, but there are ${heard.map(([kind, count]) => `${count} ${kind}`).join(', ')}`
}

/** A node that hears half of the members again must hide dead instances. */
export function checkIsolation(history: History): Violation[] {
  const found: Violation[] = []
  const { nodes, endMs } = history
  for (const node of nodes) {
    const sinceMs = history.condition(node).since(endMs, (each) => each.isIsolated)
    if (sinceMs === undefined) continue
    const joined = nodes.filter(
      (other) =>
        other !== node &&
        history.path(node, other).always(endMs - AGREED_AFTER_MS, endMs, (path) => path !== 'none'),
    )
    if (2 * (joined.length + 1) < nodes.length) continue
    const what = `holds dead instances although it hears ${joined.length} others of ${nodes.length - 1}`
    found.push({ invariant: 'isolation', atMs: endMs, node, what })
  }
  return found
}

/** The outbox for a reachable peer must become empty. */
export function checkQueues(history: History): Violation[] {
  const { finals, endMs } = history
  const found: Violation[] = []
  for (const pair of finals.at(-1)?.outbox.keys() ?? []) {
    const [node = '', other = ''] = pair.split(' ')
    const path = history.path(node, other)
    if (!path.always(endMs - AGREED_AFTER_MS, endMs, (each) => each !== 'none')) continue
    const least = Math.min(...finals.map(({ outbox }) => outbox.get(pair) ?? 0))
    const what = `has ${least} queued records that ${other} does not acknowledge`
    if (least > 0) found.push({ invariant: 'I6 unbounded', atMs: endMs, node, what })
  }
  return found
}

/** Nodes with a direct way must have a channel in each direction. */
export function checkLinks(history: History): Violation[] {
  const { nodes, finals, endMs } = history
  const outbox = finals.at(-1)?.outbox
  if (!outbox) return []
  const fromMs = endMs - AGREED_AFTER_MS
  const serving = nodes.filter((node) => history.condition(node).always(fromMs, endMs, isServing))
  return serving.flatMap((node) =>
    serving
      .filter((other) => other !== node && !outbox.has(`${node} ${other}`))
      .filter((other) =>
        history.path(node, other).always(fromMs, endMs, (path) => path === 'direct'),
      )
      .map((other): Violation => {
        const what = `has no channel to ${other} although the way is open`
        return { invariant: 'I1 converged', atMs: endMs, node, what }
      }),
  )
}

export function checkWatchers({ watcherFaults }: History): Violation[] {
  return watcherFaults.map(({ atMs, what }) => ({ invariant: 'I5 watcher', atMs, what }))
}
