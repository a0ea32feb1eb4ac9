/**
 * Reads the rows of a table of resources, for the page and for its export.
 *
 * @module
 */

import type { Resource, SearchMode } from '@rollcall/protocol'
import { useMemo, useState } from 'react'
import { api } from '../../live/connection.ts'
import { readMachineNotes, useMachineNotes } from '../../live/machine-notes.ts'
import { useVersion } from '../../live/roll.ts'
import { SCAN_MAX, useList, type ListRead } from '../../live/use-read.ts'
import { filterRows, parseFilter } from '../../model/inventory/row-filter.ts'
import {
  resourcesOf,
  withWrites,
  type TableRow,
  type WrittenRow,
} from '../../model/inventory/rows.ts'
import { rowForEachMachine, type MachineNotes } from '../../model/inventory/machine-rows.ts'
import { readAll } from '../transfer/transfer.tsx'

export interface RowQuery {
  readonly type: string
  readonly ns: string
  readonly q: string
  readonly mode: SearchMode
  /** Gives a machine one row for all its leaves. */
  readonly isByMachine?: boolean
}

export interface Rows {
  readonly list: ListRead<Resource>
  /** The rows before the filter of the mode `contains`. */
  readonly all: readonly TableRow[]
  readonly notes: MachineNotes
  /** Shows the writes of this tab before the next read has them. */
  readonly addWrites: (written: readonly WrittenRow[]) => void
}

/**
 * A longer list is read only on request, since the page reads it again after each change. The page
 * Machines stays open to watch for failures, so it reads only `SCAN_MAX` resources until its filter
 * has a condition.
 */
const FIRST_ROWS = 50_000

/** Yields the rows that the node selects. In the mode `contains`, the caller applies the filter. */
function everyRow({ type, ns, q, mode }: RowQuery): AsyncIterable<Resource> {
  return q && mode !== 'contains'
    ? api().everyHit({ type, ns, value: q, mode })
    : api().resources.every({ type, ns })
}

export function useRows(query: RowQuery): Rows {
  const { type, ns, q, mode, isByMachine } = query
  const version = useVersion('namespaces')
  const search = q && mode !== 'contains' ? `${mode} ${q}` : ''
  const list = useList(
    () => everyRow(query),
    [search, version],
    isByMachine && !/[=＝]/.test(q) ? SCAN_MAX : FIRST_ROWS,
  )
  // If the page has not read all rows, ask the node to search the rest.
  const sought = list.more && !search ? q : ''
  const { value: found } = useList<Resource>(
    () => (sought ? api().everyHit({ type, ns, value: sought, mode }) : []),
    [sought, version],
  )
  const hits = sought && found?.length ? found : undefined
  const [written, setWritten] = useState<readonly WrittenRow[]>([])
  const all = useMemo(() => {
    const resources = withWrites([...(hits ?? []), ...(list.value ?? [])], written, ns)
    return isByMachine ? rowForEachMachine(resources) : resources
  }, [list.value, hits, written])
  const addWrites: Rows['addWrites'] = (more) => setWritten((earlier) => [...earlier, ...more])
  return { list, all, notes: useMachineNotes(all), addWrites }
}

/** Reads the resources of all rows that match, since the page may have only the first rows. */
export async function readMatches(query: RowQuery): Promise<readonly Resource[]> {
  const resources = await readAll(everyRow(query))
  if (query.mode !== 'contains') return resources
  const rows = query.isByMachine ? rowForEachMachine(resources) : resources
  const { textsOf } = await readMachineNotes(rows)
  return filterRows(rows, parseFilter(query.q, rows, textsOf), textsOf).flatMap(resourcesOf)
}
