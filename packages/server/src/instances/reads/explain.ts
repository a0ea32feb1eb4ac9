/**
 * Explains why clients see an instance, or why they do not.
 *
 * @module
 */

import type { ServiceKey } from '../record/instance-key.ts'
import {
  KUBERNETES_KEYS,
  trafficRankOf,
  type OverdueInstance,
  type OverdueList,
  type SimilarName,
  type TrafficState,
  type Verdict,
} from '@rollcall/protocol'
import { verdictOfAbsent, type Finding, type OtherPlace } from './absence.ts'
import {
  displacedFinding,
  duplicatesText,
  type Duplicate,
} from '../duplicates/explain-duplicates.ts'
import { displacementOf } from '../record/displacement.ts'
import { gapOf } from './completeness.ts'
import { trafficFactsOf, type Entry, type ShownInstance } from '../table/entry.ts'
import { byPrincipal, cancelText, reasonText, type History } from './history.ts'
import { lastRenewedWallMs } from '../liveness/lapse.ts'
import { defaultEnvsText, fullText } from './node-causes.ts'
import { whyHidden } from '../liveness/orphans.ts'
import type { PlaneCore } from '../plane-core.ts'
import {
  isLive,
  isReleased,
  POLICY_ID,
  statusOverride,
  type InstanceRecord,
  type LiveRecord,
} from '../record/record.ts'
import { checksOf, type Checker } from '../record/persistence.ts'
import { registrantOf } from '../record/registrant.ts'
import { reasonsText } from './reasons-text.ts'
import { OverdueText } from './overdue-text.ts'
import {
  editsText,
  stateOf,
  trafficOf,
  trafficText,
  weightingOf,
  type Traffic,
  type WeightKind,
} from './traffic-text.ts'
import { similarNames } from './similar.ts'
import { siteText } from './sites.ts'
import { inEnvOrder } from '../table/table.ts'
import { whyAbsent } from '../zones/remote.ts'

export interface ExplainQuery extends ServiceKey {
  readonly zone?: string | undefined
  /** Omit it to ask for the service. The verdict is then that of its best instance. */
  readonly id?: string | undefined
  /** Limits the other services that the explanation names. */
  readonly among?: ((key: ServiceKey) => boolean) | undefined
  /** True for a reader who may not learn how full the node is. */
  readonly hidesLimits?: boolean
  /** What the homes of the instances know about their heartbeats. */
  readonly overdue?: OverdueList | undefined
  /** The result of `duplicatesOf` for the same query. */
  readonly duplicates?: readonly Duplicate[]
}

export interface Explanation {
  readonly verdict: Verdict
  /** The verdict in words. */
  readonly sentence: string
  readonly instance: ShownInstance | undefined
  readonly traffic: Traffic | undefined
  /** The kind of weights that clients must support. Undefined if weights make no difference. */
  readonly weighting: WeightKind | undefined
  /** Present only if the heartbeat of `instance` is overdue. */
  readonly overdue: OverdueInstance | undefined
  /** Other places with a visible instance of that name. */
  readonly elsewhere: readonly OtherPlace[]
  /** What the caller may have meant by an unknown name. */
  readonly similar: readonly SimilarName[]
  readonly history: History
}

const ELSEWHERE_MAX = 20
const RESERVE: Partial<Record<TrafficState, string>> = {
  zero_weight: 'has the weight 0',
  held: 'is kept without heartbeats',
  unreachable: 'is in an unreachable site',
}

export function explain(core: PlaneCore, query: ExplainQuery): Explanation {
  const elsewhere = placesElsewhere(core, query)
  const heartbeats = new OverdueText(query.overdue, core)
  const entry = bestEntry(entriesOf(core, query), heartbeats)
  const overdue = entry && heartbeats.of(entry)
  const traffic = entry?.isShown() === true ? trafficOf(core, entry) : undefined
  const more =
    traffic && entry?.isShown() === true
      ? heartbeats.sentences(entry) +
        trafficText(entry, traffic, query.id !== undefined) +
        (query.id === undefined ? '' : editsText(entry)) +
        originText(query, entry) +
        duplicatesText(query.duplicates ?? [], query) +
        podText(entry) +
        omissionText(core, entry) +
        persistenceText(entry.record) +
        connectionText(entry) +
        warningsText(entry) +
        othersText(core, query, entry)
      : ''
  const similar = entry || elsewhere.length > 0 ? [] : similarNames(core, query)
  const aliased = [...core.table.names.byAlias.of(query.service)]
  const isAlias = aliased.some(
    ({ env, name }) => env === similar[0]?.env && name === similar[0].service,
  )
  const aliasFor = isAlias ? core.options.aliases.foundBy : undefined
  const zones = core.neighbours.zones?.views(query) ?? []
  const { verdict, because } =
    displacedFinding(core, query, entry) ??
    (entry
      ? verdictOf(core, entry, overdue)
      : verdictOfAbsent(query, { elsewhere, similar, zones, gap: gapOf(core), aliasFor }))
  const causes = movedText(entry, elsewhere) + nodeCausesText(core, query, entry)
  return {
    verdict,
    sentence: `${subject(query)} ${because}${more}${causes}${siteText(core, core.table.service(query))}`,
    instance: entry?.isShown() === true ? entry : undefined,
    traffic,
    weighting:
      entry?.isShown() === true
        ? weightingOf(entry.service, query.id === undefined ? undefined : entry)
        : undefined,
    overdue,
    elsewhere,
    similar,
    history: entry?.history ?? [],
  }
}

/**
 * Returns a sentence if the missing instance is listed in another env. That happens when a client
 * moves to a node with another default env, and its old registration lapses.
 */
function movedText(entry: Entry | undefined, elsewhere: readonly OtherPlace[]): string {
  if (!entry || entry.isShown() || entry.record.life?.cancelled === true) return ''
  const same = elsewhere.find(({ env, id }) => id === entry.id && env !== entry.service.env)
  return same ? ` An instance "${same.id}" of this service is listed in env "${same.env}".` : ''
}

function nodeCausesText(core: PlaneCore, query: ExplainQuery, entry: Entry | undefined): string {
  const isShown = entry?.isShown() === true
  // A service that has visible instances may still lack others.
  const mayLack = !isShown || query.id === undefined
  const full = mayLack && query.hidesLimits !== true ? fullText(core) : ''
  return full + (isShown ? '' : defaultEnvsText(core, query.among))
}

function verdictOf(core: PlaneCore, entry: Entry, overdue: OverdueInstance | undefined): Finding {
  const { record } = entry
  if (entry.isShown()) {
    const finding = verdictOfShown(core, entry)
    if (!overdue || finding.verdict !== 'visible') return finding
    return { ...finding, because: 'is still listed as up, but its heartbeats are overdue.' }
  }
  const when = new Date(record.life?.tombAtMs ?? 0).toISOString()
  if (record.life && isReleased(record.life)) {
    const because = `was cancelled at ${when}, ${cancelText(record.life, '')}. It returns when its client registers it again.`
    return { verdict: 'cancelled', because }
  }
  if (record.life?.cancelled === true) {
    const because = `was cancelled at ${when} (${cancelDetail(entry)}). Its client must register it again.`
    return { verdict: 'cancelled', because }
  }
  if (record.life?.evicted === true) {
    const because = `was evicted at ${when}, because node "${record.life.home.node}" accepted no renewal within ${ttlText(record)} (${lastDetail(entry)}). It returns when its client registers it again. If the client still runs, its requests may be refused or may not arrive: read its log, and run "rollcall doctor", which reports refused tokens and closed ports.`
    return { verdict: 'evicted', because }
  }
  if (entry.homeZone) {
    return {
      verdict: 'hidden',
      because: `is hidden: ${whyAbsent(entry.homeZone)}. "rollcall members" shows the state of the sites.`,
    }
  }
  if (entry.hidden) {
    const because = `is hidden: ${whyHidden(entry)}. A renewal at any node shows it again.`
    return { verdict: 'hidden', because }
  }
  return { verdict: 'never_registered', because: 'is not known on this node.' }
}

function verdictOfShown(core: PlaneCore, entry: ShownInstance & Entry): Finding {
  const { homeZone } = entry
  const state = stateOf(entry)
  if (homeZone && state === 'unreachable') {
    const since = new Date(homeZone.unreachableSinceMs).toISOString()
    const because = `is visible, but may have stopped: zone "${homeZone.zone}" has been unreachable since ${since}. Prefer other instances.`
    return { verdict: 'protected', because }
  }
  if (state === 'held' && entry.service.isolated?.has(entry) === true) {
    const because =
      'is visible although this node accepted no renewal in time: it reaches fewer than half of the members, and the client may use another node. Prefer other instances, or ask another node.'
    return { verdict: 'protected', because }
  }
  if (state === 'held') {
    const reason = homeZone
      ? `in site "${homeZone.zone}"`
      : core.protection.stateOf(entry.service, core.time.nowMs())?.reason
    const since = new Date(entry.heldSinceMs).toISOString()
    const because = `is visible although no renewal was accepted in time: protection (${reason ?? 'ending'}) keeps it since ${since}, because the renewals of many instances are missing at once, which may be a fault of the network or a refused token. Prefer other instances, and run "rollcall doctor". If the instances have really stopped, end the protection of the service.`
    return { verdict: 'protected', because }
  }
  // Another node may have received later renewals than this one.
  const renewedMs = core.isHome(entry) ? lastRenewedWallMs(core, entry) : undefined
  if (state === 'up' || state === 'zero_weight') {
    const seen =
      renewedMs === undefined ? '' : `, last renewal ${new Date(renewedMs).toISOString()}`
    const where = homeZone ? ` in site "${homeZone.zone}"` : ''
    return { verdict: 'visible', because: `is registered and up${where}${seen}.` }
  }
  const because = `is registered, but its status is "${state}": ${whoSetStatus(core, entry)}. Clients do not send requests to it.`
  const isKept = entry.heldSinceMs > 0 || homeZone?.state === 'unreachable'
  return { verdict: isKept ? 'protected' : 'held_by_status', because }
}

function whoSetStatus(core: PlaneCore, instance: ShownInstance): string {
  const { record } = instance
  if (statusOverride(record) !== undefined) return reasonsText(core, instance)
  const { statusReason, persistence } = record.content
  if (persistence && (persistence.checker !== 'none' || persistence.checks)) return statusReason
  return statusReason === '' ? 'its client set it' : `its client ${reasonText(statusReason)}`
}

/** Names the registrant. Only for a query with an id, since each instance has its own. */
function originText({ id }: ExplainQuery, { record }: ShownInstance): string {
  const { protocol, principal, address } = registrantOf(record.content)
  if (id === undefined || protocol === undefined) return ''
  const by = principal === undefined ? '' : ` ${byPrincipal(principal)}`
  const from = address === undefined ? '' : ` from ${address}`
  return ` It was registered${by}${from} with the protocol "${protocol}".`
}

function podText({ id, record: { content } }: ShownInstance): string {
  const { cluster, service, pod } = KUBERNETES_KEYS
  const quoted = (key: string): string => JSON.stringify(content.metadata[key] ?? '')
  if (!(cluster in content.metadata)) return ''
  const what = pod in content.metadata ? `the pod ${quoted(pod)}` : `the Service ${quoted(service)}`
  return ` "${id}" is a copy of ${what} in the Kubernetes cluster ${quoted(cluster)}.`
}

function omissionText(core: PlaneCore, { id, record }: ShownInstance): string {
  return core.options.aliases
    .omittedIn(record.content.foreign)
    .map(
      (name) =>
        ` The alias "${name}" of "${id}" is omitted: its principal may not write that name.`,
    )
    .join('')
}

function warningsText({ id, record }: ShownInstance): string {
  const warnings = checksOf(record.content.persistence).filter(({ status }) => status === 'warning')
  const noted = (note: string): string => (note === '' ? '' : ` (${note})`)
  return warnings
    .map((check) => ` The check "${check.id}" of "${id}" warns${noted(check.note)}.`)
    .join('')
}

function persistenceText({ life, content: { persistence, status } }: LiveRecord): string {
  if (!persistence) return ''
  const home = `node "${life.home.node}"`
  const texts: Record<Checker, string> = {
    none: persistence.checks?.some(({ ofNode }) => !ofNode)
      ? `and reports its health itself, which ${home} watches`
      : `has no checks${persistence.checks ? ' of its own' : ''}, and stays until it is cancelled`,
    home: `and ${home} checks it`,
    asked: `and its checks fail on ${home}, which waits for a second node to confirm that`,
    second: `and its checks fail on ${home}, ${status === 'up' ? 'but pass' : 'and also'} on node "${persistence.second}"`,
    nobody: 'but its checks call loopback, and no node runs on its machine, so its status is old',
  }
  return ` It is persistent, ${texts[persistence.checker]}.`
}

function connectionText({ record: { life, content }, home }: ShownInstance & Entry): string {
  if (content.connection === 0) return ''
  const node = `node "${life.home.node}"`
  return home?.standing === 'lost'
    ? ` It was tied to a connection to ${node}, which is unreachable or has restarted. It stays for its ttl, so that its client can connect again.`
    : ` It is tied to its client's connection to ${node}, and is cancelled when that connection closes.`
}

/** The verdict of a service is that of its best instance, so also mention those that are not up. */
function othersText(core: PlaneCore, query: ExplainQuery, best: Entry): string {
  const others = entriesOf(core, query).flatMap((entry) =>
    entry !== best && entry.isShown() && stateOf(entry) !== 'up' ? [entry] : [],
  )
  const worst = others.find((other) => stateOf(other) === 'down') ?? others[0]
  if (!worst) return ''
  const { id } = worst
  const state = stateOf(worst)
  const which =
    others.length === 1
      ? `Its instance "${id}"`
      : `${others.length} other instances are not up. "${id}"`
  return ` ${which} ${RESERVE[state] ?? `is "${state}": ${whoSetStatus(core, worst)}`}.`
}

/** Returns the entry that is closest to being usable. */
function bestEntry(entries: readonly Entry[], heartbeats: OverdueText): Entry | undefined {
  let [best, bestRank]: [Entry | undefined, number] = [undefined, 0]
  for (const entry of entries) {
    const own = rank(entry) - (heartbeats.of(entry) ? 0.5 : 0)
    if (own > bestRank) [best, bestRank] = [entry, own]
  }
  return best
}

function entriesOf(core: PlaneCore, query: ExplainQuery): Entry[] {
  const all = core.table.service(query)?.withRemotes(query.id) ?? []
  return [...all].filter(({ id, zone }) => id !== POLICY_ID && (query.zone ?? zone) === zone)
}

function rank(entry: Entry): number {
  if (entry.isShown()) return Math.max(4, 20 - trafficRankOf(trafficFactsOf(entry)))
  if (entry.hidden && isLive(entry.record)) return 3
  // The end of a registration says more about a service than the end of its duplicate.
  return entry.record.life && !displacementOf(entry.record.life) ? 2 : 1
}

function placesElsewhere(core: PlaneCore, query: ExplainQuery): OtherPlace[] {
  const places: OtherPlace[] = []
  for (const service of inEnvOrder([...core.table.named(query.service)])) {
    if (query.among?.({ env: service.env, service: service.name }) === false) continue
    for (const entry of service.withRemotes(query.id)) {
      const asked = service.env === query.env && (query.zone ?? entry.zone) === entry.zone
      if (asked || !entry.isShown()) continue
      places.push({ env: service.env, zone: entry.zone, id: entry.id })
      if (places.length === ELSEWHERE_MAX) return places
    }
  }
  return places
}

function subject({ service, id }: ExplainQuery): string {
  return id === undefined ? `Service "${service}"` : `Instance "${id}" of "${service}"`
}

function ttlText({ content }: InstanceRecord): string {
  return content ? `the ttl of ${content.ttlMs / 1_000} s` : 'its ttl'
}

/** A restart empties the history, so fall back to the principal in the record. */
function cancelDetail(entry: Entry): string {
  const principal = entry.record.life?.principal
  // A deregistration may lift an override right after its cancel.
  const last = entry.history.findLast(({ event }) => event !== 'override_lifted')
  if (last?.event === 'cancelled' && last.detail !== undefined) return last.detail
  return principal === undefined ? lastDetail(entry) : byPrincipal(principal)
}

function lastDetail({ history }: Entry): string {
  return history.at(-1)?.detail ?? 'no details are known'
}
