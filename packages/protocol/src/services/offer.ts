/**
 * Decides which instances of a service a caller is offered. `pick()` of the SDK, DNS, `explain`, the
 * commands and the dashboard all use `offerOf`, so they cannot disagree. Pure.
 *
 * The decision has three steps: the sites that the caller may use, the best state among their
 * instances, and the distance from the caller.
 *
 * @module
 */

import type { SiteChoice } from './service.ts'
import { trafficRankOf, type TrafficFacts } from './traffic.ts'

/**
 * If the healthy share of the nearest instances is below this, callers also use more distant ones.
 */
const SPILL_BELOW = 0.5
/** Greater than any finite result of `trafficRankOf`. */
const RANKS = 8
const DISTANCES = [0, 1, 2] as const

export interface OfferFacts extends TrafficFacts {
  /** The zone that the instance declares. */
  readonly zone?: string
}

export interface OfferCaller<Facts> {
  /** The node's choice of sites for the service. Without it, the caller may use all sites. */
  readonly sites?: SiteChoice | undefined
  /** The zone of the caller. If that is the name of a linked site, the caller is at that site. */
  readonly zone?: string | undefined
  readonly spillBelow?: number | undefined
  /**
   * Returns an instance's penalty, a whole number. An instance is offered only if no usable
   * instance has a lower penalty.
   */
  readonly penaltyOf?: (instance: Facts) => number
}

/**
 * Returns the usable instances in groups, in the order of preference. The first group gets the traffic,
 * and the others are fallbacks for clients that understand priorities. No group is empty.
 */
export function offerOf<Facts extends OfferFacts>(
  instances: readonly Facts[],
  { sites, zone, spillBelow = SPILL_BELOW, penaltyOf }: OfferCaller<Facts> = {},
): Facts[][] {
  const isAway =
    zone !== undefined &&
    (sites?.others.includes(zone) ?? instances.some(({ homeZone }) => homeZone === zone))
  // Like `homeZone`, this is undefined for the site of the node.
  const site = isAway ? zone : undefined
  const allowed = atAllowedSites(instances, site, sites)
  const ranks = allowed.map((instance) => {
    // The caller reaches its own site, even if the node does not.
    const facts =
      isAway && instance.homeZone === site ? { ...instance, unreachableSince: undefined } : instance
    return trafficRankOf(facts) + RANKS * (penaltyOf?.(instance) ?? 0)
  })
  const best = ranks.reduce((least, rank) => Math.min(least, rank), Infinity)
  if (best === Infinity) return []
  const rings = DISTANCES.map(() => ({ usable: [] as Facts[], healthy: 0, all: 0 }))
  for (const [at, instance] of allowed.entries()) {
    const ring =
      rings[instance.homeZone === site ? Number((zone ?? instance.zone) !== instance.zone) : 2]
    const rank = ranks[at] ?? Infinity
    if (!ring) continue
    if (rank === best) ring.usable.push(instance)
    // Healthy standby instances with the weight 0 are no sign that a zone or site is failing.
    if (rank - Number(instance.weight === 0) <= best) ring.healthy += 1
    ring.all += 1
  }
  return groupsOf(rings, spillBelow)
}

/** The instances at one distance from the caller: in its zone, elsewhere at its site, or at another site. */
interface Ring<Facts> {
  readonly usable: Facts[]
  readonly healthy: number
  readonly all: number
}

/** Joins the nearest rings into the first group, until enough of their instances are healthy. */
function groupsOf<Facts>(rings: readonly Ring<Facts>[], spillBelow: number): Facts[][] {
  let first: Facts[] = []
  let surplus = 0
  const fallbacks: Facts[][] = []
  for (const { usable, healthy, all } of rings) {
    if (first.length === 0 || surplus < 0) {
      first = first.concat(usable)
      surplus += healthy - spillBelow * all
    } else if (usable.length > 0) fallbacks.push(usable)
  }
  return [first, ...fallbacks]
}

function atAllowedSites<Facts extends OfferFacts>(
  instances: readonly Facts[],
  site: string | undefined,
  sites: SiteChoice | undefined,
): readonly Facts[] {
  // The node chooses a fallback only for the callers at its own site.
  const isBound = sites?.policy === 'own' || (sites?.policy === 'own-first' && site === undefined)
  const chosen = sites?.fallback ?? site
  return isBound ? instances.filter(({ homeZone }) => homeZone === chosen) : instances
}

/**
 * Returns an instance's weight within its group. An instance with weight 0 is offered only if its
 * whole group has weight 0. The instances then share the traffic equally.
 */
export function offeredWeightOf({ weight, exactWeight = weight }: TrafficFacts): number {
  return exactWeight || 1
}

/** Returns the share of each instance, from 0 to 1, in the traffic of the callers at the site of the node. */
export function sharesOf(instances: readonly TrafficFacts[], sites?: SiteChoice): number[] {
  const [first = []] = offerOf(instances, { sites })
  const offered = new Set(first)
  const total = first.reduce((sum, instance) => sum + offeredWeightOf(instance), 0)
  return instances.map((one) => (offered.has(one) ? offeredWeightOf(one) / total : 0))
}
