/**
 * Chooses the site whose instances a caller gets. The site of an instance is the zone of the nodes
 * that hold it, and the site of a caller is the zone of this node. ADR 55 has the reasons.
 *
 * @module
 */

import { isReserved, type SiteChoice } from '@rollcall/protocol'
import type { PlaneCore } from '../plane-core.ts'
import { trafficFactsOf, type ServiceTable, type ShownInstance } from '../table/entry.ts'
import { forbidsFallback, NO_FALLBACK, SiteTally } from '../table/site-tally.ts'

/**
 * The sites that a read covers. `chosen` is the site that the node offers. `own-and-chosen` also
 * includes the node's own site during a fall-back, for readers that must see the failed instances
 * there. Under the policy `all`, both values mean all sites, unless the service forbids the
 * fall-back.
 */
export type SiteScope = 'chosen' | 'own-and-chosen' | { readonly site: string }

export interface SiteView {
  readonly instances: Iterable<ShownInstance>
  /**
   * The revision of the service at which the current site was chosen. Instances that last changed
   * before that revision may still be new in this view.
   */
  readonly chosenAt: number
}

/**
 * Returns the visible instances of a service in a scope. Without a scope, returns the instances of
 * all sites.
 */
export function siteView(core: PlaneCore, service: ServiceTable, scope?: SiteScope): SiteView {
  const { zone } = core.options
  if (typeof scope === 'object')
    return { instances: atSites(service, zone, [scope.site]), chosenAt: 0 }
  const tally = scope && tallyOf(core, service)
  if (!tally) return { instances: service.shown(), chosenAt: 0 }
  const { policy, fallback: chosen = zone, chosenAt } = tally
  if (policy === 'all') return { instances: service.shown(), chosenAt }
  const instances = atSites(service, zone, scope === 'chosen' ? [chosen] : [zone, chosen])
  return { instances, chosenAt }
}

/**
 * Returns the choice of site, for callers that apply the choice themselves. Returns undefined for a
 * service that has only ever been at one site.
 */
export function siteChoiceOf(core: PlaneCore, service: ServiceTable): SiteChoice | undefined {
  const tally = tallyOf(core, service)
  if (!tally) return undefined
  const { policy, fallback } = tally
  const others = [...(core.neighbours.zones?.names() ?? [])]
  return { policy, ...(fallback !== undefined && { fallback }), others }
}

/**
 * Returns the sentences about sites for `explain`. They are empty unless another site has an instance
 * of the service.
 */
export function siteText(core: PlaneCore, service: ServiceTable | undefined): string {
  if (!service || service.shownCount === service.ownCount) return ''
  return choiceText(core, service) + unmarkedText(core, service)
}

function choiceText(core: PlaneCore, service: ServiceTable): string {
  const gets = ` At the site "${core.options.zone}", clients`
  const tally = tallyOf(core, service)
  if (!tally || tally.policy === 'all')
    return `${gets} of other registries and of DNS get the instances of all sites; --sites own-first keeps them apart.`
  if (tally.fallback !== undefined)
    return `${gets} get the site "${tally.fallback}", because their own has no usable instance.`
  if (tally.betterSite() === undefined)
    return `${gets} get only their own site, because no other has an instance in a better state.`
  return `${gets} get only their own site, although it has no usable instance: ${whyStays(core, service)}.`
}

/** Names the sites that rely on another site's instances to forbid the fall-back. */
function unmarkedText(core: PlaneCore, service: ServiceTable): string {
  if (core.options.sites === 'own' || tallyOf(core, service)?.isMarked !== true) return ''
  const isMarkedAt = new Map<string, boolean>()
  for (const { homeZone, record } of service.shown()) {
    const site = homeZone?.zone ?? core.options.zone
    if (isMarkedAt.get(site) !== true) isMarkedAt.set(site, forbidsFallback(record.content))
  }
  const unmarked = [...isMarkedAt].flatMap(([site, isMarked]) => (isMarked ? [] : [`"${site}"`]))
  if (unmarked.length === 0) return ''
  const sites = `${unmarked.length === 1 ? 'site' : 'sites'} ${unmarked.sort().join(', ')}`
  return ` No instance at the ${sites} has "${NO_FALLBACK}". Add it there, or clients will use another site once the instances that have it are gone.`
}

/** Returns the tally with the current choice; undefined for a service that has been at one site only. */
function tallyOf(core: PlaneCore, service: ServiceTable): SiteTally | undefined {
  if (!service.tally) {
    if (!service.remotes) return undefined
    service.tally = new SiteTally(core.options.sites)
    for (const one of service.shown())
      service.tally.count(trafficFactsOf(one), one.record.content, 1)
  }
  const { tally } = service
  const policy = whyStays(core, service) === undefined ? core.options.sites : 'own'
  const fallback = policy === 'own-first' ? tally.betterSite() : undefined
  if (fallback !== tally.fallback || (policy === 'all') !== (tally.policy === 'all'))
    tally.chosenAt = service.revision
  tally.policy = policy
  tally.fallback = fallback
  return tally
}

/**
 * Returns why callers of the service must stay at their own site; undefined if they may use other
 * sites.
 */
function whyStays({ options }: PlaneCore, { name, tally }: ServiceTable): string | undefined {
  if (options.sites === 'own') return 'this node runs with --sites own'
  if (isReserved(name))
    return options.sites === 'all' ? undefined : 'the services of the registry never fall back'
  return tally?.isMarked ? `an instance forbids the fall-back with "${NO_FALLBACK}"` : undefined
}

function* atSites(service: ServiceTable, own: string, sites: string[]): Iterable<ShownInstance> {
  if (sites.includes(own)) yield* service.shown(service.entries())
  if (sites.every((site) => site === own)) return
  for (const remotes of service.remotes?.values() ?? []) {
    for (const one of remotes) if (sites.includes(one.homeZone.zone) && one.isShown()) yield one
  }
}
