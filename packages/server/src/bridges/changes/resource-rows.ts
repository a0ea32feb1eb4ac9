/**
 * Reads the rows of resources from their history.
 *
 * @module
 */

import { RegistryError, unlessBug, type ResourceChange } from '@rollcall/protocol'
import { within } from '@rollcall/runtime'
import type { Row } from './combine.ts'
import type { ChangeViewer, Selection, SelectionSources } from './selection.ts'

export interface ResourceRequest {
  readonly selection: Selection
  readonly viewer: ChangeViewer | undefined
  readonly sinceMs: number
  readonly isWanted: (row: Row) => boolean
  readonly limit: number
  /** The cursor of the history at which the read begins. */
  readonly after: string | undefined
}

export interface ResourceRows {
  /** Each row has the cursor of the history's page on which it is. */
  readonly rows: ReadonlyMap<Row, string | undefined>
  /** Set if the read has stopped before the start of the period. Older rows are then unknown. */
  readonly end?: { readonly atMs: number; readonly after: string }
  readonly completeSince?: number
  readonly gap?: string
}

/** The history reads each change from the engine, so the pages are small, and the first one smallest. */
const PAGE_SIZES = [10, 40, 50, 100, 100]
const WITHIN_MS = 2_000
const UNAVAILABLE = 'Changes of resources are missing, since the catalog does not answer.'
const OFF = 'Changes of resources are missing, since their history is turned off.'

export async function readResources(
  sources: Pick<SelectionSources, 'catalog' | 'clock'>,
  request: ResourceRequest,
): Promise<ResourceRows> {
  const { catalog, clock } = sources
  const point = catalog.readNow()
  const isCurrent = point !== undefined && point.staleMs === undefined
  const read =
    isCurrent &&
    (await within(readPages(catalog, request).catch(unlessBug), { clock, ms: WITHIN_MS }))
  return !read || read instanceof RegistryError ? { rows: new Map(), gap: UNAVAILABLE } : read
}

async function readPages(
  { resourceHistory }: SelectionSources['catalog'],
  request: ResourceRequest,
): Promise<ResourceRows> {
  const { selection, viewer, sinceMs, isWanted } = request
  const rows = new Map<Row, string | undefined>()
  let end: ResourceRows['end']
  let reach: Pick<ResourceRows, 'completeSince'> = {}
  for (const limit of PAGE_SIZES) {
    const after = end?.after ?? request.after
    const query = { ...selection.resources, among: viewer?.mayReadPath, limit, after }
    const page = await resourceHistory.list(query)
    const { changes, next, isRecording } = page
    reach = reachOf(page)
    if (!isRecording) return { rows, gap: OFF }
    for (const change of changes) {
      const row = rowOf(change)
      if (isWanted(row) && selection.hasResources?.(change) !== false) rows.set(row, after)
    }
    const atMs = changes.at(-1)?.at ?? -Infinity
    if (next === undefined || atMs < sinceMs) return { rows, ...reach }
    end = { atMs, after: next }
    if (rows.size > request.limit) break
  }
  return { rows, ...reach, ...(end && { end }) }
}

interface WithReach {
  readonly isRecording: boolean
  readonly reach?: {
    readonly since: number | null
    readonly shortened: readonly { readonly since: number }[]
  }
}

/** The history is complete since its oldest record, unless a principal has lost newer records. */
export function reachOf({ reach }: WithReach): Pick<ResourceRows, 'completeSince'> {
  const times = [reach?.since ?? [], reach?.shortened.map(({ since }) => since) ?? []].flat()
  return times.length > 0 ? { completeSince: Math.max(...times) } : {}
}

function rowOf(change: ResourceChange): Row {
  const { id, at, counts, edits, principal, subject, user } = change
  const count = counts.reduce((sum, one) => sum + one.count, 0)
  const [first] = edits
  const isOneNamespace = edits.every(({ ns }) => ns === first?.ns)
  const name = count === 1 ? (first?.key ?? first?.ns) : isOneNamespace ? first?.ns : undefined
  return {
    id: `r${id}`,
    at,
    firstAt: at,
    kind: 'resource',
    action: 'changed',
    name: name || 'inventory',
    count,
    ...(principal && { principal }),
    ...(subject && { subject }),
    ...(user && { user }),
    resources: change,
  }
}
