/**
 * Makes the rows of resources from their history. The summaries in memory decide which rows a page
 * has, and only the edits of those rows are read from the engine.
 *
 * @module
 */

import { RegistryError, unlessBug } from '@rollcall/protocol'
import { stepwise, within, type Clock, type Steps } from '@rollcall/runtime'
import type { Catalog, HistoryOutline, OutlinedChange, OutlineQuery } from '../../catalog/index.ts'
import type { Row } from './combine.ts'

interface Sources {
  readonly catalog: Pick<Catalog, 'resourceHistory' | 'readNow'>
  readonly clock: Clock
}

export interface ResourceRequest extends OutlineQuery {
  /** Whether many similar changes become one row. */
  readonly hasRuns: boolean
  /** When this node started. The history may have been turned off before. */
  readonly startedAtMs: number
}

export interface ResourceRows {
  /** Newest first, without their edits. */
  readonly rows: readonly Row[]
  readonly completeSince?: number
  readonly gap?: string
  /** Adds the edits to the rows of resources in a page. Undefined if the catalog does not answer. */
  readonly withEdits: (page: readonly Row[]) => Promise<readonly Row[] | undefined>
}

export const NO_RESOURCES: ResourceRows = { rows: [], withEdits: async (page) => page }

/** This many similar changes without a pause become one row. A job may run every few minutes. */
const RUN_MIN = 10
const RUN_PAUSE_MS = 600_000
const WITHIN_MS = 2_000
const UNAVAILABLE = 'Changes of resources are missing, since the catalog does not answer.'
const OFF = 'Changes of resources are missing, since their history is turned off.'

export async function readResources(
  sources: Sources,
  request: ResourceRequest,
): Promise<ResourceRows> {
  const { catalog, clock } = sources
  const outline = await catalog.resourceHistory.outline(request).catch(unlessBug)
  if (outline instanceof RegistryError) return { ...NO_RESOURCES, gap: UNAVAILABLE }
  if (!outline.isRecording) return { ...NO_RESOURCES, gap: OFF }
  return {
    rows: await stepwise(clock, rowsOf(outline.changes, request.hasRuns)),
    completeSince: Math.floor(Math.max(request.startedAtMs, clock.wallMs() - outline.maxAgeMs)),
    ...reachOf(outline),
    async withEdits(page) {
      if (!page.some(needsEdits)) return page
      if (catalog.readNow()?.staleMs !== undefined) return undefined
      const read = await within(readEdits(page, outline).catch(unlessBug), { clock, ms: WITHIN_MS })
      return read instanceof RegistryError ? undefined : read
    },
  }
}

/** A history with records is complete since the oldest one, unless a principal has lost newer records. */
export function reachOf({
  reach,
}: Pick<HistoryOutline, 'reach'>): Pick<ResourceRows, 'completeSince'> {
  const times = [reach.since ?? [], reach.shortened.map(({ since }) => since)].flat()
  return times.length > 0 ? { completeSince: Math.max(...times) } : {}
}

/** Changes are similar if one author has made the same kinds of edits in the same namespaces. */
function* rowsOf(changes: readonly OutlinedChange[], hasRuns: boolean): Steps<Row[]> {
  const open = new Map<string, Row[]>()
  const runOf = new Map<Row, Row[]>()
  for (const { summary, paths } of changes) {
    const { origin, principal, subject, counts, undoes, deletedNamespaces } = summary
    const row = rowOf({ summary, paths })
    const key = JSON.stringify([
      origin,
      principal,
      subject,
      counts,
      undoes,
      deletedNamespaces,
      paths,
    ])
    let run = (hasRuns && open.get(key)) || []
    if ((run.at(-1)?.at ?? 0) - row.at > RUN_PAUSE_MS) run = []
    run.push(row)
    open.set(key, run)
    runOf.set(row, run)
    yield 16
  }
  const rows: Row[] = []
  for (const [row, run] of runOf) {
    if (run.length < RUN_MIN) rows.push(row)
    else if (row === run[0])
      rows.push({
        ...row,
        firstAt: Math.min(row.at, run.at(-1)?.at ?? row.at),
        repeats: run.length,
      })
    yield 1
  }
  return rows
}

function rowOf({ summary, paths }: OutlinedChange): Row {
  const { id, at, counts, principal, subject, user } = summary
  return {
    id: `r${id}`,
    at,
    firstAt: at,
    kind: 'resource',
    action: 'changed',
    name: (paths.length === 1 && paths[0]) || 'inventory',
    count: counts.reduce((sum, one) => sum + one.count, 0),
    ...(principal && { principal }),
    ...(subject && { subject }),
    ...(user && { user }),
    resources: { ...summary, edits: [] },
  }
}

function needsEdits({ resources, repeats }: Row): boolean {
  return resources !== undefined && repeats === undefined
}

/** The row of a single edit is named after its resource. */
async function readEdits(page: readonly Row[], outline: HistoryOutline): Promise<Row[]> {
  const rows: Row[] = []
  for (const row of page) {
    const resources = row.resources && needsEdits(row) && (await outline.read(row.resources.id))
    const name = (row.count === 1 && resources && resources.edits[0]?.key) || row.name
    rows.push(resources ? { ...row, name, resources } : row)
  }
  return rows
}
