/**
 * The sentences of `explain` about the traffic of an instance, and about what an operator has set.
 *
 * @module
 */

import { shareText, sharesOf, trafficStateOf, type TrafficState } from '@rollcall/protocol'
import type { PlaneCore } from '../plane-core.ts'
import { clientValuesOf } from '../record/edits.ts'
import { effectiveStatus } from '../record/record.ts'
import { exactWeightOf } from '../record/weight.ts'
import {
  trafficFactsOf,
  type Entry,
  type ServiceTable,
  type ShownInstance,
} from '../table/entry.ts'
import { siteChoiceOf } from './sites.ts'

export interface Traffic {
  readonly state: TrafficState
  readonly share?: number
}

/**
 * What clients must support to divide the traffic according to the weights: that the weight 0 means
 * no traffic (`zero`), fractional weights (`fraction`), or only integer weights (`whole`).
 */
export type WeightKind = 'zero' | 'fraction' | 'whole'

const KEYS_MAX = 5
/**
 * Shares are not computed for services with more instances than this. Computing a share takes a
 * pass over the whole service, which must not delay heartbeats.
 */
const SHARES_MAX = 2_000

export function stateOf(instance: ShownInstance): TrafficState {
  return trafficStateOf(trafficFactsOf(instance))
}

export function trafficOf(core: PlaneCore, entry: Entry & ShownInstance): Traffic {
  if (entry.service.shownCount > SHARES_MAX) return { state: stateOf(entry) }
  const all = [...entry.service.shown()]
  const shares = sharesOf(
    all.map((one) => ({ ...trafficFactsOf(one), exactWeight: exactWeightOf(one.record.content) })),
    siteChoiceOf(core, entry.service),
  )
  return { state: stateOf(entry), share: shares[all.indexOf(entry)] ?? 0 }
}

/**
 * Returns the kind of weights that clients must support for `asked`, or for the whole service if
 * `asked` is omitted. Returns undefined if all instances that are up have the same weight, or if
 * `asked` is not up.
 */
export function weightingOf(service: ServiceTable, asked?: ShownInstance): WeightKind | undefined {
  if (asked && effectiveStatus(asked.record) !== 'up') return undefined
  const weights = new Set<number>()
  for (const { record } of service.shown())
    if (effectiveStatus(record) === 'up') weights.add(exactWeightOf(record.content))
  if (weights.size < 2) return undefined
  if (asked ? asked.record.content.weight === 0 : weights.has(0)) return 'zero'
  return [...weights].every((weight) => Number.isInteger(weight)) ? 'whole' : 'fraction'
}

/**
 * Returns the sentence about the traffic of an instance. `isAsked` is false if the query was for
 * the service and this instance represents it. The node does not see the calls between services, so
 * the sentence states what follows from the weights, and not what the instance gets.
 */
export function trafficText(
  { id, record }: ShownInstance,
  { state, share }: Traffic,
  isAsked: boolean,
): string {
  if (share === undefined) return state === 'zero_weight' ? ` "${id}" has the weight 0.` : ''
  const it = isAsked ? 'It' : `"${id}"`
  const hasShare = `has a share of ${shareText(share)} by weight`
  if (state === 'up' && share === 0)
    return ` ${it} gets no traffic from callers at this site, who prefer the instances here.`
  if (state === 'up') return isAsked && share < 1 ? ` It ${hasShare}.` : ''
  if (state !== 'zero_weight' && state !== 'held' && state !== 'unreachable') return ''
  const subject = record.content.weight === 0 ? `${it} has the weight 0, and` : it
  if (share > 0) return ` ${subject} ${hasShare} only because no instance is in a better state.`
  const from = state === 'zero_weight' ? ' from clients that follow weights' : ''
  return ` ${subject} gets no traffic${from} while an instance is in a better state.`
}

export function editsText({ record: { content } }: ShownInstance): string {
  const { weight, metadata = {} } = clientValuesOf(content)
  const keys = Object.keys(metadata).map((key) => JSON.stringify(key))
  const named = keys.slice(0, KEYS_MAX).join(', ') + (keys.length > KEYS_MAX ? ' and more' : '')
  return (
    (weight === undefined
      ? ''
      : ` An operator has set its weight to ${exactWeightOf(content)}; its client has ${weight}.`) +
    (keys.length === 0 ? '' : ` An operator has set its metadata ${named}.`)
  )
}
