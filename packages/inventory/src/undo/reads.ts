/**
 * Reads what the plan of an undo depends on.
 *
 * @module
 */

import type { RollcallClient } from '@rollcall/client/browser'
import {
  LIMITS,
  present,
  unlessCode,
  type Resource,
  type ResourceChange,
  type ResourceEdit,
} from '@rollcall/protocol'
import type { ImportClient, ImportOptions } from '../import/plan.ts'
import { placeOf, uniqueNameOf, type PresentRows } from './reverse.ts'

export type UndoClient = ImportClient & Pick<RollcallClient, 'search'>

interface Reading extends ImportOptions {
  readonly client: UndoClient
  /** The id of the change to undo. */
  readonly change: string
  readonly type: string
  readonly template: boolean
}

/** With more edits, it is faster to read all resources of the type. */
const LOOK_UPS_MAX = 50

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
  return { rows, movedTo: mayHaveMoved ? await laterMoves(reading) : new Set() }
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
async function laterMoves({ client, change, type, signal }: Reading): Promise<Set<string>> {
  const places = new Set<string>()
  let cursor: string | null | undefined
  while (cursor !== null) {
    const page = await client.resources.history({ type, ...present({ cursor, signal }) })
    for (const { id, counts } of page.changes) {
      if (id === change) return places
      if (!counts.some(({ action }) => action === 'move')) continue
      for (const edit of (await readChange(client, id, { signal })).edits)
        if (edit.action === 'move' && edit.type === type) places.add(placeOf(edit))
    }
    cursor = page.next
  }
  return places
}
