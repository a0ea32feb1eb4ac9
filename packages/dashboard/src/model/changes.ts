/**
 * Converts the URL parameters of the Changes page to a query.
 *
 * @module
 */

import { CHANGE_KINDS, storedName, type ChangeFilter, type ChangeKind } from '@rollcall/protocol'

/** The URL parameters that select a subject. `name` selects a key, as on the page of a key. */
export const SUBJECTS = ['service', 'machine', 'name', 'prefix'] as const
export type Subject = (typeof SUBJECTS)[number]

type Asked = Readonly<Partial<Record<Exclude<keyof ChangeFilter, 'key'> | 'name', string>>>

export type ChangeSubject = Pick<Asked, Subject | 'env'>

export const DEFAULT_PERIOD = '1h'
export const PERIODS: ReadonlyMap<string, readonly [text: string, ms: number]> = new Map([
  ['15m', ['15 minutes', 900_000]],
  [DEFAULT_PERIOD, ['hour', 3_600_000]],
  ['24h', ['day', 86_400_000]],
  ['7d', ['week', 604_800_000]],
])

export const KIND_TEXTS: Readonly<Record<ChangeKind, string>> = {
  deployment: 'Deployments',
  instance: 'Failures, drains, weights',
  machine: 'Machines',
  key: 'Keys',
  resource: 'Inventory',
  sentinel: 'Sentinel rules',
  lease: 'Keys with a lease or lock',
}

/**
 * Converts URL parameters to a filter, and ignores invalid values. `since` is one of `PERIODS`, or
 * epoch milliseconds.
 */
export function filterOf(asked: Asked, nowMs: number): ChangeFilter {
  const { since = '', until = '', person, env } = asked
  const subject = SUBJECTS.find((one) => asked[one])
  const name = (subject && asked[subject]) ?? ''
  const untilMs = timeOf(until)
  const [, periodMs = 0] = PERIODS.get(since) ?? PERIODS.get(DEFAULT_PERIOD) ?? []
  return {
    since: timeOf(since) ?? Math.max(0, (untilMs ?? nowMs) - periodMs),
    until: untilMs,
    kind: CHANGE_KINDS.find((kind) => kind === asked.kind),
    ...(person && { person }),
    ...(subject === 'service'
      ? { service: storedName(name), env }
      : subject && { [subject === 'name' ? 'key' : subject]: name }),
  }
}

function timeOf(text: string): number | undefined {
  return /^\d{1,14}$/.test(text) ? Number(text) : undefined
}
