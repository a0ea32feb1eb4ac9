/**
 * Checks and writes the change of many resources, batch by batch.
 *
 * @module
 */

import { hasCode, newChangeId, type Resource } from '@rollcall/protocol'
import {
  batchesOf,
  operationsOf,
  type BulkChange,
  type BulkPlan,
  type PlannedRow,
  type Refusal,
} from '../model/inventory/bulk-plan.ts'
import type { WrittenRow } from '../model/inventory/rows.ts'
import { api } from './connection.ts'

export interface BulkResult {
  readonly written: readonly WrittenRow[]
  readonly remaining: readonly Refusal[]
}

interface WriteOptions {
  /** Stops the work before the next batch. */
  readonly signal: AbortSignal
  readonly onProgress: (rows: number) => void
}

interface BulkAction extends Pick<BulkPlan, 'change'> {
  /** Makes all batches one change in the history. */
  readonly changeId: string
}

const REASONS: Readonly<Record<string, string>> = {
  revision_conflict: 'Another client has changed it meanwhile.',
  resource_not_found: 'Another client has moved or deleted it meanwhile.',
}
const UNCONFIRMED = 'The node has not confirmed the change, so it may or may not be saved.'
const NOT_TRIED = 'The action was stopped before this row.'
/** The errors of a batch if another client has written one of its rows since the check. */
const RACES = ['revision_conflict', 'resource_not_found', 'already_exists'] as const
const ATTEMPTS_MAX = 5

/** Returns the rows that the node would refuse, and writes nothing. */
export async function checkPlan(
  type: string,
  plan: BulkPlan,
  signal: AbortSignal,
): Promise<Refusal[]> {
  const refusals: Refusal[] = []
  for (const batch of batchesOf(plan)) {
    if (signal.aborted) break
    refusals.push(...(await check(type, batch, plan.change)))
  }
  return refusals
}

/**
 * Writes the rows that the node accepts, and stops if a whole batch fails. Never throws: each row
 * is in the result as written or as remaining.
 */
export async function writePlan(
  type: string,
  plan: BulkPlan,
  { signal, onProgress }: WriteOptions,
): Promise<BulkResult & Pick<BulkAction, 'changeId'>> {
  const written: WrittenRow[] = []
  const remaining = [...plan.refusals]
  const changeId = newChangeId()
  let hasFailed = false
  for (const batch of batchesOf(plan)) {
    if (hasFailed || signal.aborted) {
      remaining.push(...notTried(batch))
      continue
    }
    try {
      const result = await writeBatch(type, batch, { change: plan.change, changeId, signal })
      written.push(...result.written)
      remaining.push(...result.remaining)
      onProgress(written.length)
    } catch (error) {
      const reason = hasCode(error, 'outcome_unknown') ? UNCONFIRMED : (error as Error).message
      remaining.push(...batch.map((row) => ({ row, reason })))
      hasFailed = true
    }
  }
  return { written, remaining, changeId }
}

async function writeBatch(
  type: string,
  batch: readonly Resource[],
  { signal, ...action }: BulkAction & Pick<WriteOptions, 'signal'>,
): Promise<BulkResult> {
  for (let attempt = 1; ; attempt += 1) {
    const remaining = await check(type, batch, action.change)
    if (signal.aborted) return { written: [], remaining: notTried(batch) }
    const refused = new Set(remaining.map(({ row }) => row))
    const accepted = batch.filter((row) => !refused.has(row))
    try {
      return { written: await write(type, accepted, action), remaining }
    } catch (error) {
      if (attempt === ATTEMPTS_MAX || !RACES.some((code) => hasCode(error, code))) throw error
    }
  }
}

function notTried(rows: readonly Resource[]): Refusal[] {
  return rows.map((row) => ({ row, reason: NOT_TRIED }))
}

async function check(
  type: string,
  rows: readonly Resource[],
  change: BulkChange,
): Promise<Refusal[]> {
  const owners = rows.flatMap((row) => operationsOf(row, change).map(() => row))
  const operations = rows.flatMap((row) => operationsOf(row, change))
  const problems = await api().resources.check(type, operations)
  return rows.flatMap((row) => {
    const problem = problems.find(({ index }) => owners[index] === row)
    return problem ? { row, reason: REASONS[problem.code] ?? problem.detail } : []
  })
}

async function write(
  type: string,
  rows: readonly PlannedRow[],
  { change, changeId }: BulkAction,
): Promise<WrittenRow[]> {
  if (rows.length === 0) return []
  const operations = rows.flatMap((row) => operationsOf(row, change))
  const { results } = await api().resources.batch(type, operations, { change: changeId })
  let last = -1
  return rows.flatMap((before) => {
    last += operationsOf(before, change).length
    const deleted = (before.duplicates ?? []).map((copy) => ({ before: copy, after: undefined }))
    return [...deleted, { before, after: change.kind === 'delete' ? undefined : results[last] }]
  })
}
