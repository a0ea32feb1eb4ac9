/**
 * The verdict of `explain` for a service or instance of which this node has no record.
 *
 * @module
 */

import type { SimilarName, Verdict, ZoneView } from '@rollcall/protocol'
import { whereToAsk } from '../zones/selection.ts'
import type { Gap } from './completeness.ts'

export interface Finding {
  readonly verdict: Verdict
  readonly because: string
}

export interface OtherPlace {
  readonly env: string
  readonly zone: string
  readonly id: string
}

interface Hints {
  readonly elsewhere: readonly OtherPlace[]
  readonly similar: readonly SimilarName[]
  /** The zones that have the service, if this node does not copy it. */
  readonly zones: readonly ZoneView[]
  readonly gap: Gap | undefined
  /** The protocols that can use the name, if it is an alias of the first similar service. */
  readonly aliasFor: string | undefined
}

export function verdictOfAbsent(
  { env, zone }: { readonly env: string; readonly zone?: string | undefined },
  { elsewhere, similar, zones, gap, aliasFor }: Hints,
): Finding {
  if (zones.length > 0)
    return { verdict: 'other_zone', because: `is not known on this node; ${whereToAsk(zones)}.` }
  const places = elsewhere.map((at) => `env "${at.env}", zone "${at.zone}"`)
  const where = [...new Set(places)].slice(0, 3).join('; ')
  if (elsewhere.some((place) => place.env === env)) {
    const because = `is not registered in zone "${zone ?? ''}", but in ${where}. Query that zone, or register the instance in zone "${zone ?? ''}".`
    return { verdict: 'other_zone', because }
  }
  if (elsewhere.length > 0) {
    const because = `is not registered in env "${env}", but in ${where}. Query that env, or compare the env of the client with the default envs of the nodes, which apply to requests that name no env.`
    return { verdict: 'other_env', because }
  }
  const [closest] = similar
  if (closest) {
    const advice = aliasFor
      ? `This name is its alias, which only clients of ${aliasFor} can use.`
      : 'Check the name and the env.'
    const because = `is not known in env "${env}" on this node, but there is ${nameText(closest)}. ${advice}`
    return { verdict: 'never_registered', because }
  }
  if (gap) {
    const because = `is not known in env "${env}" on this node, which ${whyUnknown(gap)}. Ask another node, or ask again later.`
    return { verdict: 'never_registered', because }
  }
  const because = `is not known in env "${env}" on this node, which has no record of it from the last two hours. Its registration may have been refused, or may not have arrived. Check the log, the server address, the env and the service name of the client, and run "rollcall doctor", which reports refused tokens, and nodes whose ports or limits differ.`
  return { verdict: 'never_registered', because }
}

function nameText({ env, service, zone, id }: SimilarName): string {
  if (id === undefined) return `a service "${service}" in env "${env}"`
  return `an instance "${id}" in env "${env}", zone "${zone ?? ''}"`
}

function whyUnknown(gap: Gap): string {
  if (gap.reason === 'isolated') {
    return 'reaches fewer than half of the members and may not have received it'
  }
  return `started ${Math.round(gap.forMs / 1_000)} s ago and may not have received it yet`
}
