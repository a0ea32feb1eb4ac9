/**
 * Describes a verdict as text. Calls with the same difference share a paragraph.
 *
 * @module
 */

import type { Json } from './answer.ts'
import type { Difference } from './differences.ts'
import type { Verdict } from './explain.ts'

const SHORT = { callsMax: 4, valueMaxLength: 300 }
const FULL = { callsMax: Infinity, valueMaxLength: Infinity }

/** Returns one paragraph for each problem. Unless `isFull`, long values and lists are shortened. */
export function describeVerdict({ unexplained, unused }: Verdict, isFull = false): string[] {
  const { callsMax, valueMaxLength } = isFull ? FULL : SHORT
  const callsByChange = new Map<string, Set<string>>()
  for (const difference of unexplained) {
    const change = describeChange(difference, valueMaxLength)
    callsByChange.set(change, (callsByChange.get(change) ?? new Set()).add(difference.call))
  }
  const changes = [...callsByChange].map(([change, calls]) => {
    const lines = [...calls].slice(0, callsMax).map((call) => `  in   ${call}`)
    if (calls.size > callsMax) lines.push(`  and in ${calls.size - callsMax} more calls`)
    return [change, ...lines].join('\n')
  })
  const entries = unused.map(
    ({ call, place }) => `No difference matches the entry for ${String(place)} in ${String(call)}`,
  )
  return [...changes, ...entries]
}

function describeChange(difference: Difference, valueMaxLength: number): string {
  const show = (value: Json | undefined): string => {
    const text = value === undefined ? '(missing)' : JSON.stringify(value)
    return text.length > valueMaxLength ? `${text.slice(0, valueMaxLength)}…` : text
  }
  return `${difference.place}\n  old  ${show(difference.old)}\n  new  ${show(difference.new)}`
}
