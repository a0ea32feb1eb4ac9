/**
 * Turns the records that a reader may see into rows. It runs after the check of the rights, so a row
 * never includes a subject that its reader may not read. Pure.
 *
 * @module
 */

import type { ChangeRow } from '@rollcall/protocol'
import { appendTo, type Steps } from '@rollcall/runtime'
import { folderOf, IDS_MAX, placesOf, type ChangeRecord } from './record.ts'

/** A record with the fields that only the rows of an answer have. */
export type Row = ChangeRecord & ChangeRow

/** A record with more instances stays a row of its own. */
const EFFECT_INSTANCES_MAX = 64
/** This many similar rows without a pause become one. */
const BURST_MIN = 10
const BURST_PAUSE_MS = { key: 2_000, lease: 2_000, machine: 30_000 }

/** Moves the row of a service into the row of a machine, if all its instances are on that machine. */
export function* withEffects(rows: readonly Row[]): Steps<Row[]> {
  const machines = new Map<string, Row[]>()
  const copies: Row[] = []
  for (const row of rows) {
    const isCause = row.kind === 'machine' && row.leadMs !== undefined
    const copy = isCause ? { ...row } : row
    for (const key of isCause ? placesOf(row).flat() : [])
      appendTo(machines, `${row.action} ${key}`, copy)
    copies.push(copy)
    yield 1
  }
  const kept: Row[] = []
  for (const row of copies) {
    const cause = machines.size > 0 ? causeOf(row, machines) : undefined
    const { env = '', name: service, count, up = 0, at, principal, subject, user } = row
    yield 8
    if (!cause) kept.push(row)
    else {
      cause.effects = [...(cause.effects ?? []), { env, service, count, up, at }]
      // The end of a drain has no author, but its effects have one.
      if (cause.action === 'undrained' && principal !== undefined)
        Object.assign(cause, { principal }, subject && { subject }, user && { user })
    }
  }
  return kept
}

/**
 * Returns the machine row that explains all instances and events of the service row `row`. Returns
 * undefined if there is none, or if another machine event may also be a cause.
 */
function causeOf(row: Row, machines: ReadonlyMap<string, readonly Row[]>): Row | undefined {
  const { kind, action, count, leadMs, repeats } = row
  if (kind !== 'instance' || leadMs === undefined || repeats !== undefined) return undefined
  if (count > EFFECT_INSTANCES_MAX) return undefined
  // An effect could not say that an outage has ended, or that there were several.
  if ((row.hadOutage === true && row.up !== 0) || row.outages !== undefined) return undefined
  const mayBeCause = (one: Row): boolean =>
    row.at >= startOf(one) &&
    startOf(row) <= one.at &&
    (one.principal === undefined || one.principal === row.principal)
  // Only a drain proves that an address belongs to its machine. Machines behind a NAT share one.
  const places = placesOf(row).map((keys) => (action === 'silent' ? keys.slice(0, 1) : keys))
  const ofInstances = places.map((keys) =>
    keys.flatMap((key) => machines.get(`${action} ${key}`) ?? []).filter(mayBeCause),
  )
  const [cause, other] = new Set(ofInstances.flat())
  if (!cause || other || cause.count > 1) return undefined
  const hasAllInstances = ofInstances.filter(({ length }) => length > 0).length === count
  const hasAllEvents = row.firstAt >= startOf(cause) && row.at - leadMs <= cause.at
  return hasAllInstances && hasAllEvents ? cause : undefined
}

function startOf({ firstAt, leadMs = 0 }: Row): number {
  return firstAt - leadMs
}

/** Combines many keys or machines with the same change, such as an import. The rows are newest first. */
export function* withBursts(rows: readonly Row[]): Steps<Row[]> {
  const bursts = new Map<string, Row[]>()
  const burstOf = new Map<Row, Row[]>()
  for (const row of rows) {
    const { kind, action, name, principal, subject, detail, total, holdMs } = row
    yield 4
    if (kind !== 'key' && kind !== 'lease' && kind !== 'machine') continue
    if (kind !== 'machine' && row.count > 1) continue
    const key = [
      kind,
      action,
      principal,
      subject,
      total,
      holdMs === undefined ? '' : Math.round(holdMs / 1_000),
      kind === 'machine' ? detail : folderOf(name),
    ].join('\n')
    let burst = bursts.get(key) ?? []
    if ((burst.at(-1)?.at ?? 0) - row.at > BURST_PAUSE_MS[kind]) burst = []
    burst.push(row)
    bursts.set(key, burst)
    burstOf.set(row, burst)
  }
  const kept: Row[] = []
  const combined = new Set<readonly Row[]>()
  for (const row of rows) {
    const burst = burstOf.get(row) ?? []
    yield 1
    if (burst[0] === row && burst.length >= BURST_MIN) {
      const one = yield* burstRow(row, burst)
      if ((one.names ?? 0) >= BURST_MIN) {
        combined.add(burst)
        kept.push(one)
      }
    }
    if (!combined.has(burst)) kept.push(row)
  }
  return kept
}

function* burstRow(newest: Row, burst: readonly Row[]): Steps<Row> {
  const { revision: _revision, firstRevision: _first, effects: _effects, ...row } = newest
  const names = new Set<string>()
  const effects = new Map<string, NonNullable<Row['effects']>[number]>()
  for (const one of burst) {
    names.add(one.name)
    row.firstAt = Math.min(row.firstAt, one.firstAt)
    while (!one.name.startsWith(row.name)) row.name = parentOf(row.name)
    for (const effect of one.effects ?? []) {
      const key = `${effect.env} ${effect.service}`
      const other = effects.get(key)
      // For a loss of instances, keep the lowest count of `up`. For ended drains, keep the latest.
      const shown = other && (row.action === 'undrained' || other.up <= effect.up) ? other : effect
      effects.set(key, { ...shown, count: (other?.count ?? 0) + effect.count })
    }
    yield 2
  }
  const ofMachines = row.kind === 'machine' && { name: '', ids: [...names].slice(0, IDS_MAX) }
  const affected = effects.size > 0 && { effects: [...effects.values()] }
  return { ...row, count: burst.length, names: names.size, ...ofMachines, ...affected }
}

/** Returns `a/` for both `a/b` and `a/b/`. */
function parentOf(key: string): string {
  return key.slice(0, key.slice(0, -1).lastIndexOf('/') + 1)
}
