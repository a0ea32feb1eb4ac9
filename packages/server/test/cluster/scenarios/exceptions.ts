/**
 * The exceptions to the invariants that the specification states, with their reasons. A violation
 * with an exception is counted, and does not fail the run. Each exception may apply to at most one
 * percent of the runs.
 *
 * @module
 */

import type { History } from '../world/history.ts'
import { SHIPPED_MS } from '../world/knowledge.ts'
import { longestMs } from '../world/paths.ts'
import type { Violation } from '../checks/violation.ts'

export interface Exception {
  readonly name: string
  readonly reason: string
  readonly explains: (violation: Violation, history: History) => boolean
}

/** True when an instance was visible only briefly, soon after the way to the nodes with its cancel was open again. */
function arrivedByAnotherWay(violation: Violation, history: History): boolean {
  const { request, node, atMs, toMs = Number.POSITIVE_INFINITY } = violation
  if (!request || node === undefined || toMs - atMs > MOMENT_MS) return false
  // A node that has restarted since then only knows it from other nodes.
  const knows = (other: string) =>
    history.condition(other).always(request.atMs, atMs, ({ isUp }) => isUp) &&
    (other === request.node ||
      longestMs(history.path(other, request.node), { fromMs: request.atMs, toMs: atMs }) >=
        SHIPPED_MS)
  if (knows(node)) return false
  const fromMs = Math.max(request.atMs, atMs - SOON_MS)
  return history.nodes
    .filter((other) => other !== node && knows(other))
    .every((other) => !history.path(node, other).always(fromMs, atMs, (each) => each !== 'none'))
}

/** A sync with a returning node begins within a second, and may take another one. */
const MOMENT_MS = 2_000
const SOON_MS = 5_000

/**
 * True when a client without a session registered at two nodes, and the earlier registration has the
 * later stamp. A node that has lost its disk, and with it its last stamp, counts as another node.
 */
function hasTwoClocks(violation: Violation, history: History): boolean {
  const { invariant, key = '', node = '', request } = violation
  const one = history.keys.get(key)
  if (invariant !== 'content' || !request || one?.hasSession !== false) return false
  const words = one.clientEvents.filter((each) => each.kind === 'accepted')
  const registered = words.filter(({ op }) => op === 'register')
  const last = registered.findLast(({ atMs }) => atMs === request.atMs)
  const shown = one.views.get(node)?.last?.version
  if (!last) return false
  return registered.some(
    ({ atMs, node: taker, version, lifetime, contentVersion }) =>
      atMs < last.atMs &&
      (taker !== last.node || hasLostDisk(history, taker, { fromMs: atMs, toMs: last.atMs })) &&
      version === shown &&
      (lifetime === last.lifetime
        ? contentVersion > last.contentVersion
        : lifetime > last.lifetime),
  )
}

function hasLostDisk(
  history: History,
  node: string,
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
): boolean {
  const condition = history.condition(node)
  const isStart = (ms: number): boolean => condition.since(ms, ({ isUp }) => isUp) === ms
  const isKept = (ms: number): boolean =>
    history.keptDisks.some((kept) => kept.node === node && kept.atMs === ms)
  return condition.times.some((ms) => ms > fromMs && ms < toMs && isStart(ms) && !isKept(ms))
}

/**
 * True when a home that was cut off evicted an instance with renewals at other nodes, sent the eviction
 * to one node, and crashed before the others received it and refuted it. Only a comparison of digests
 * repairs this.
 */
function isEvictedByCrashedNode(violation: Violation, history: History): boolean {
  const { invariant, key = '', node, atMs } = violation
  const one = history.keys.get(key)
  if (invariant !== 'I3 false absence' || !one || node === undefined) return false
  const goneSince = (of: string, ms: number) =>
    one.views.get(of)?.since(ms, (view) => view === undefined)
  const goneMs = goneSince(node, atMs - 0.001)
  if (goneMs === undefined || atMs - goneMs > TWO_LOOKS_MS) return false
  return history.nodes.some((other) => {
    const endedMs = goneSince(other, goneMs) ?? Number.NEGATIVE_INFINITY
    if (other === node || endedMs < goneMs - SHIPPED_MS) return false
    const wasHome = one.homes.get(other)?.at(endedMs)?.startsWith(`${other}#`) === true
    const condition = history.condition(other)
    return wasHome && !condition.always(goneMs, goneMs + SHIPPED_MS, ({ isUp }) => isUp)
  })
}

/**
 * True when a node had hidden an instance of a lost home, and then received a later claim by another
 * node that other nodes still show.
 */
function hasLearnedOfClaim(violation: Violation, history: History): boolean {
  const { invariant, key = '', node = '', atMs } = violation
  const one = history.keys.get(key)
  if (invariant !== 'I4 dead reappears' || !one) return false
  const homes = one.homes.get(node)
  const [before, after] = [homes?.at(atMs - 0.001), homes?.at(atMs + SAMPLED_MS)]
  if (before === undefined || after === undefined || before === after) return false
  const lifetime = one.views.get(node)?.at(atMs)?.lifetime
  return history.nodes.some(
    (other) => other !== node && one.views.get(other)?.at(atMs)?.lifetime === lifetime,
  )
}

/** True when a cancelled instance appears because a new process has just registered it. */
function isRegisteredAgain(
  { invariant, key = '', node, request, atMs }: Violation,
  history: History,
): boolean {
  if (invariant !== 'I2 resurrection' || !request || node === request.node) return false
  const events = history.keys.get(key)?.clientEvents ?? []
  const isNew = (process: number) =>
    events.every((event) => event.process !== process || event.atMs > request.atMs)
  return events.some(
    (event) =>
      event.kind === 'accepted' &&
      event.op === 'register' &&
      event.node === node &&
      event.atMs === atMs &&
      isNew(event.process),
  )
}

/** The homes are recorded at this interval. */
const SAMPLED_MS = 500

/** Digests are compared every ten seconds, and a difference counts at the second comparison. */
const TWO_LOOKS_MS = 20_000

const EXCEPTIONS: readonly Exception[] = [
  {
    name: 'lost with a disk',
    reason: 'The nodes that had the request started with empty disks before they had passed it on.',
    explains: ({ lostBy }) => lostBy === 'disk',
  },
  {
    name: 'killed within 200 ms',
    reason:
      'No answer waits for the journal. The nodes that had the request were killed within 200 ms after they received it.',
    explains: ({ lostBy }) => lostBy === 'journal',
  },
  {
    name: 'arrived by another way',
    reason:
      'After a network failure, a cancel and its instance may arrive by different ways. The instance is visible for at most two seconds, until both have arrived.',
    explains: arrivedByAnotherWay,
  },
  {
    name: 'another node stalled',
    reason:
      'A stall moves "deadlines, hideAt and heardAt" of the stalled node. A renewal or a hide time that it forwards is later by the same time at the other nodes.',
    explains: ({ isByStall }) => isByStall === true,
  },
  {
    name: 'evicted by a crashed node',
    reason:
      'A home evicts by its own information, and "any node with fresh evidence refutes an eviction" that it receives. If the home crashes within a second of the eviction, it may have reached only a node without evidence. A comparison of digests repairs that.',
    explains: isEvictedByCrashedNode,
  },
  {
    name: 'claimed before it was hidden',
    reason:
      'During a failure, a node may receive the claim of an instance only after it has hidden the instance. The claim proves a later renewal, so the node shows the instance until the other nodes hide it.',
    explains: hasLearnedOfClaim,
  },
  {
    name: 'registered with two clocks',
    reason:
      'The content with the greater (gen, cver) wins, and clocks may differ by minutes. A client with a session has to register again when an earlier registration has won. Without a session, it may be another process.',
    explains: hasTwoClocks,
  },
  {
    name: 'registered again with an earlier clock',
    reason:
      'A new process whose clock is behind has an older session than its cancelled predecessor. A node without the tombstone accepts it.',
    explains: isRegisteredAgain,
  },
]

export function explanationOf(violation: Violation, history: History): Exception | undefined {
  return EXCEPTIONS.find(({ explains }) => explains(violation, history))
}
