/**
 * Finds the options in which the nodes of a cluster differ.
 *
 * @module
 */

import type { NodeObservations, SharedOption } from '../cluster/observations.ts'
import { onceLasting, type Cause } from './cause.ts'
import { groupsBy, listed } from './phrases.ts'

/** The time after the last start of a node in which a rolling restart reaches the next node. */
const OPTION_GRACE_MS = 60_000

interface Difference extends Pick<SharedOption, 'key' | 'agreement'> {
  /** The nodes with each value, the rarest value first. */
  readonly sides: readonly { readonly value: string; readonly nodes: readonly string[] }[]
}

/** `explained` lists the keys of the options that another cause already names. */
export function optionCauses(
  reports: readonly NodeObservations[],
  explained: readonly string[],
): Cause[] {
  const differences = differencesOf(reports).filter(({ key }) => !explained.includes(key))
  const sinceStartMs = Math.min(...reports.map(({ upMs }) => upMs))
  // A node with an outdated file differs in many options, for one cause.
  const sidesOf = ({ sides }: Difference): string => JSON.stringify(sides.map(({ nodes }) => nodes))
  return groupsBy(differences, sidesOf).map((group) => {
    const list = group.map(differenceText).join('; ')
    if (group.every(({ agreement }) => agreement === 'should')) {
      const message = `The nodes have different options: ${list}. Unless you intend that, give all nodes the same values.`
      return { check: 'options', message, isNote: true }
    }
    const message = `The nodes have different options, so what a client gets depends on the node: ${list}. Give all nodes the same values, and restart one node at a time.`
    return onceLasting({ check: 'options', message }, sinceStartMs, OPTION_GRACE_MS)
  })
}

function differencesOf(reports: readonly NodeObservations[]): Difference[] {
  const all = reports.flatMap(({ node, options }) => options.map((option) => ({ ...option, node })))
  return groupsBy(all, ({ key }) => key).flatMap((ofKey) => {
    const sides = groupsBy(ofKey, ({ value }) => value)
      .map((same) => ({ value: same[0].value, nodes: same.map(({ node }) => node) }))
      .sort((a, b) => a.nodes.length - b.nodes.length)
    const { key, agreement } = ofKey[0]
    return sides.length > 1 ? { key, agreement, sides } : []
  })
}

function differenceText({ key, sides }: Difference): string {
  return `${key} is ${sides.map(({ value, nodes }) => `${value} on ${listed(nodes)}`).join(', but ')}`
}
