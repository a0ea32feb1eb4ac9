/**
 * Reads what the plan of an undo depends on.
 *
 * @module
 */

import type { RollcallClient } from '@rollcall/client/browser'
import {
  hasCode,
  LIMITS,
  present,
  unlessCode,
  type Resource,
  type ResourceChange,
  type ResourceEdit,
} from '@rollcall/protocol'
import { chunksOf } from '@rollcall/runtime'
import type { ImportClient, ImportOptions } from '../import/plan.ts'
import { MACHINE } from '../import/properties.ts'
import type { PresentRows } from './reversal.ts'
import { placeOf, uniqueNameOf } from './reverse.ts'
import { contentOf, hostOf } from './stand-ins.ts'

export type UndoClient = ImportClient & Pick<RollcallClient, 'search'>

interface Reading extends ImportOptions {
  readonly client: UndoClient
  /** The id of the change to undo. */
  readonly change: string
  readonly type: string
  readonly template: boolean
  /** The paths of the namespaces that the change has deleted. */
  readonly deletedPaths?: readonly string[]
}

/** With more edits, it is faster to read all resources of the type. */
const LOOK_UPS_MAX = 50
/** Keeps a request below the body size limit, even with the longest hostnames. */
const HOSTNAMES_AT_ONCE = 1_000
const NO_ROWS = ['namespace_not_found', 'invalid_parent', 'forbidden'] as const

/** Reads a change with all its edits. Throws `resource_not_found`. */
export async function readChange(
  client: Pick<UndoClient, 'resources'>,
  id: string,
  { onProgress, signal }: ImportOptions = {},
): Promise<ResourceChange> {
  const edits: ResourceEdit[] = []
  for (let cursor: string | undefined; ;) {
    const query = { limit: LIMITS.pageMax, ...present({ cursor, signal }) }
    const { change, next } = await client.resources.change(id, query)
    edits.push(...change.edits)
    if (next === null) return { ...change, edits }
    onProgress?.({ phase: 'reading', done: edits.length, total: undefined })
    cursor = next
  }
}

export async function readPresentRows(
  edits: readonly ResourceEdit[],
  reading: Reading,
): Promise<PresentRows> {
  const found = new Map<string, Resource>()
  for await (const row of candidatesOf(edits, reading)) found.set(placeOf(row), row)
  const rows = [...found.values()]
  const ids = new Set(edits.map(({ id }) => id))
  const places = new Set(edits.map(placeOf))
  const mayHaveMoved = rows.some((row) => ids.has(row.id) && !places.has(placeOf(row)))
  const moves = mayHaveMoved ? await laterMoves(reading) : { movedTo: new Set<string>() }
  const placements = await placementsOf(edits, rows, reading)
  const copies = await copiesOf(reading)
  return {
    rows,
    ...moves,
    ...(placements.size > 0 && { placements }),
    ...(copies.length > 0 && { copies }),
  }
}

/** Asks only for the deleted machines that are in the tree again. */
async function placementsOf(
  edits: readonly ResourceEdit[],
  rows: readonly Resource[],
  { client, type, signal }: Reading,
): Promise<Map<string, readonly string[]>> {
  const placements = new Map<string, readonly string[]>()
  if (type !== MACHINE) return placements
  const deleted = new Set(
    edits.flatMap(({ alsoIn, key = '' }) => (alsoIn ? key.toLowerCase() : [])),
  )
  const again = rows.filter((row) => deleted.has(hostOf(row) ?? ''))
  const hostnames = [...new Set(again.map(({ properties }) => properties['hostname'] ?? ''))]
  for (const some of chunksOf(hostnames, HOSTNAMES_AT_ONCE)) {
    const leaves = await client.resources.placements(some, present({ signal }))
    for (const [at, hostname] of some.entries()) {
      const host = hostname.toLowerCase()
      placements.set(host, [...(placements.get(host) ?? []), ...(leaves[at] ?? [])])
    }
  }
  return placements
}

/** Returns the rows in the deleted namespaces that equal a template of their parent. */
async function copiesOf(reading: Reading): Promise<Resource[]> {
  const copies: Resource[] = []
  for (const ns of reading.deletedPaths ?? []) {
    const rows = await readableRows({ ...reading, ns })
    if (rows.length === 0) continue
    const templates = await readableRows({ ...reading, ns: parentOf(ns), template: true })
    const contents = new Set(templates.map(({ properties }) => contentOf(properties)))
    copies.push(...rows.filter(({ properties }) => contents.has(contentOf(properties))))
  }
  return copies
}

export function parentOf(path: string): string {
  return path.split('/').slice(0, -1).join('/')
}

async function readableRows(reading: Reading & { readonly ns: string }): Promise<Resource[]> {
  const { client, type, ns, template, signal } = reading
  const rows: Resource[] = []
  try {
    for await (const row of client.resources.every({ type, ns, template, ...present({ signal }) }))
      if (row.ns === ns) rows.push(row)
  } catch (error) {
    if (!NO_ROWS.some((code) => hasCode(error, code))) throw error
  }
  return rows
}

/** May yield a row twice. */
async function* candidatesOf(
  edits: readonly ResourceEdit[],
  reading: Reading,
): AsyncIterable<Resource> {
  const { client, type, template, signal } = reading
  const read = present({ signal })
  if (!template && edits.length > LOOK_UPS_MAX) {
    yield* client.resources.every({ type, ...read })
    return
  }
  for (const id of new Set(edits.map((edit) => edit.id)))
    yield* await client.resources.rows({ type, id, template }, read)
  const property = uniqueNameOf(type)
  if (property === undefined) return
  const deleted = edits.filter(({ action }) => action === 'delete')
  if (template) {
    for (const ns of new Set(deleted.flatMap((edit) => edit.ns ?? []))) {
      const query = { type, ns, template, limit: LIMITS.pageMax, ...read }
      const page = await unlessCode('namespace_not_found', () => client.resources.list(query))
      yield* page?.resources ?? []
    }
    return
  }
  const spellings = deleted.flatMap(({ key = '' }) => [key, key.toLowerCase(), key.toUpperCase()])
  for (const value of new Set(spellings))
    yield* (await client.search({ type, key: property, value, ...read })).hits
}

/** Returns the places to which later changes have moved resources of the type. */
async function laterMoves({
  client,
  change,
  type,
  signal,
}: Reading): Promise<Pick<PresentRows, 'movedTo' | 'mayLackMoves'>> {
  const places = new Set<string>()
  let cursor: string | null | undefined
  while (cursor !== null) {
    const page = await client.resources.history({ type, ...present({ cursor, signal }) })
    for (const { id, at, counts } of page.changes) {
      if (id === change) {
        const mayLackMoves = page.reach?.shortened.some(({ since }) => since > at)
        return { movedTo: places, ...(mayLackMoves && { mayLackMoves }) }
      }
      if (!counts.some(({ action }) => action === 'move')) continue
      for (const edit of (await readChange(client, id, { signal })).edits)
        if (edit.action === 'move' && edit.type === type) places.add(placeOf(edit))
    }
    cursor = page.next
  }
  return { movedTo: places }
}
