/**
 * Checks a list of instances against the changes that clients have requested.
 *
 * @module
 */

import type { InstanceChange, InstanceList, Loss } from '../model/instance.ts'

export interface InstanceHistory {
  /** The instances on which all nodes had agreed before the changes. */
  readonly settled: InstanceList
  /** In the order of their requests. */
  readonly changes: readonly InstanceChange[]
  /** Whether the list must contain a change. It may always contain it. */
  readonly isDue: (change: InstanceChange) => boolean
}

type Entry = Pick<InstanceChange, 'kind' | 'value'> & { readonly isDue: boolean }

/** Whether a change was acknowledged, and no kill or lost disk excuses its loss. */
export function mustSurvive(change: InstanceChange, losses: readonly Loss[]): boolean {
  const { node, invokedMs, returnedMs } = change
  const isLost = (loss: Loss): boolean =>
    loss.node === node && returnedMs >= loss.fromMs && invokedMs <= loss.untilMs
  return returnedMs !== Infinity && !losses.some(isLost)
}

/** Returns the violations. A cancel is the last change of its instance. */
export function judgeInstances(found: InstanceList, history: InstanceHistory): readonly string[] {
  const byId = entriesOf(history)
  const problems = [...found.keys()].flatMap((id) =>
    byId.has(id) ? [] : `${id} is listed, but was cancelled or never registered`,
  )
  for (const [id, entries] of byId) {
    const state = found.get(id)
    const cancel = entries.find(({ kind }) => kind === 'cancel')
    if (!state) {
      if (!cancel && entries.some(({ isDue }) => isDue)) problems.push(`${id} is missing`)
      continue
    }
    if (cancel?.isDue) problems.push(`${id} is listed, but was cancelled`)
    const fields = [
      ['register', 'version'],
      ['override', 'override'],
    ] as const
    for (const [kind, field] of fields) {
      const allowed = allowedOf(entries.filter((entry) => entry.kind === kind))
      if (allowed.includes(state[field])) continue
      problems.push(
        `${id} has the ${field} ${state[field]} instead of ${allowed.map(String).join(' or ')}`,
      )
    }
  }
  return problems
}

function entriesOf({ settled, changes, isDue }: InstanceHistory): ReadonlyMap<string, Entry[]> {
  const byId = new Map<string, Entry[]>()
  for (const [id, { version, override }] of settled) {
    const entries: Entry[] = [{ kind: 'register', value: version, isDue: true }]
    if (override !== null) entries.push({ kind: 'override', value: override, isDue: true })
    byId.set(id, entries)
  }
  for (const change of changes) {
    const { id, kind, value } = change
    byId.set(id, [...(byId.get(id) ?? []), { kind, value, isDue: isDue(change) }])
  }
  return byId
}

/** The value of the last change that is due, and all later values. */
function allowedOf(entries: readonly Entry[]): readonly (string | null)[] {
  const last = entries.findLastIndex(({ isDue }) => isDue)
  return [null, ...entries.map(({ value }) => value)].slice(last + 1)
}
