/**
 * Counts the instances of one service by site and rank, so that a site can be chosen without
 * visiting the instances.
 *
 * @module
 */

import { trafficRankOf, type SiteChoice, type TrafficFacts } from '@rollcall/protocol'
import { getOrAdd } from '@rollcall/runtime'
import type { Facts } from '../record/facts.ts'

/** The tag, or the key of metadata, with which any instance forbids the fall-back of its service. */
export const NO_FALLBACK = 'rollcall-no-fallback'
/** Stands for the site of this node. It sorts before every name, and so wins among equal sites. */
const OWN = ''

export function forbidsFallback({ tags, metadata }: Pick<Facts, 'tags' | 'metadata'>): boolean {
  return tags.includes(NO_FALLBACK) || (metadata[NO_FALLBACK] ?? 'false') !== 'false'
}

export class SiteTally {
  /** The last choice for the readers of the service. */
  policy: SiteChoice['policy']
  fallback: string | undefined
  /** The revision of the service at which the sites offered to readers last changed. */
  chosenAt = 0
  /** The number of instances at each site, by their rank. */
  readonly #byRank = new Map<number, Map<string, number>>()
  #marked = 0

  constructor(policy: SiteChoice['policy']) {
    this.policy = policy
  }

  get isMarked(): boolean {
    return this.#marked > 0
  }

  /** Adds (1) or subtracts (-1) a visible instance. */
  count(facts: TrafficFacts, content: Pick<Facts, 'tags' | 'metadata'>, by: 1 | -1): void {
    if (forbidsFallback(content)) this.#marked += by
    const rank = trafficRankOf(facts)
    const site = facts.homeZone ?? OWN
    if (rank === Infinity) return
    const sites = getOrAdd(this.#byRank, rank, () => new Map())
    const count = (sites.get(site) ?? 0) + by
    if (count > 0) sites.set(site, count)
    else if (sites.delete(site) && sites.size === 0) this.#byRank.delete(rank)
  }

  /**
   * Returns the site with the best rank, and the first by name if several have that rank. Returns
   * undefined if no site is better than this node's site.
   */
  betterSite(): string | undefined {
    const best = this.#byRank.get(Math.min(...this.#byRank.keys()))
    const [first = OWN] = [...(best?.keys() ?? [])].sort()
    return first === OWN ? undefined : first
  }
}
