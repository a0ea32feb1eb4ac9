/**
 * Plans the undo of a change. An undo consists of ordinary batches, so it needs the usual rights,
 * and is itself a change that can be undone.
 *
 * @module
 */

import { present, type ResourceChange, type ResourceEdit } from '@rollcall/protocol'
import { batchesOf } from '../import/batches.ts'
import { checkBatches } from '../import/check.ts'
import { groupBy } from '../import/match.ts'
import type { ImportOptions, ImportProblem, ImportStep } from '../import/plan.ts'
import { propertyOf, valueIn } from '../import/properties.ts'
import { undoNotes } from './notes.ts'
import { readChange, readPresentRows, type UndoClient } from './reads.ts'
import { reverseEdits, type Reversal, type UndoConflict } from './reverse.ts'

interface List {
  readonly type: string
  readonly template: boolean
}

interface UndoBatch extends List {
  readonly steps: readonly ImportStep[]
}

export interface UndoPlan {
  /** The change to undo, with all its edits. */
  readonly change: ResourceChange
  /** What the undo does. */
  readonly edits: readonly ResourceEdit[]
  readonly conflicts: readonly UndoConflict[]
  readonly batches: readonly UndoBatch[]
  /** Warnings about the edits that the undo does not reverse. */
  readonly notes: readonly string[]
}

type ListPlan = Omit<UndoPlan, 'change' | 'notes'>

interface Planning extends List, ImportOptions {
  readonly client: UndoClient
  readonly change: string
  readonly primaryKey: string | undefined
}

/** Reads the change and the present resources, and writes nothing. Throws `resource_not_found`. */
export async function planUndo(
  client: UndoClient,
  id: string,
  options: ImportOptions = {},
): Promise<UndoPlan> {
  const change = await readChange(client, id, options)
  const lists = groupBy(change.edits, ({ type, template }) => JSON.stringify([type, template]))
  const plans: ListPlan[] = []
  for (const edits of lists.values()) {
    const { type, template = false } = edits[0]
    const primaryKey = (await client.types.get(type))?.primaryKey ?? undefined
    plans.push(
      await planList(edits, { ...options, client, change: id, type, template, primaryKey }),
    )
  }
  return {
    change,
    edits: plans.flatMap(({ edits }) => edits),
    conflicts: plans.flatMap(({ conflicts }) => conflicts),
    batches: plans.flatMap(({ batches }) => batches),
    notes: undoNotes(change, await client.whoami()),
  }
}

async function planList(edits: readonly ResourceEdit[], planning: Planning): Promise<ListPlan> {
  const { type, template, primaryKey } = planning
  const reversed = reverseEdits(edits, await readPresentRows(edits, planning))
  const conflicts = [...reversed.conflicts]
  let reversals = reversed.reversals
  // Without a refused write, another one may lack its primary key, so the check is repeated.
  for (;;) {
    const steps = reversals.flatMap((one, row) => stepsOf(one, row, primaryKey))
    const batches = batchesOf(steps, primaryKey)
    const problems = template
      ? await missingPlaces(steps, planning)
      : await checkBatches(batches, { ...planning, hasRoute: true })
    const reasons = new Map(
      problems.flatMap((problem) => problem.rows.map((row) => [row, reasonOf(problem)])),
    )
    if (reasons.size === 0) {
      return {
        edits: reversals.flatMap((one) => editsOf(one, planning)),
        conflicts,
        batches: batches.map((batch) => ({ type, template, steps: batch })),
      }
    }
    reversals = reversals.flatMap((one, row) => {
      const reason = reasons.get(row)
      if (reason === undefined) return [one]
      const { name, replaced, wanted, stored } = one
      // A team may restore its machine, although it may not delete the row in the pool.
      const isOptional = replaced !== undefined && replaced.ns !== wanted?.ns
      const ns = isOptional ? replaced.ns : ((wanted ?? stored)?.ns ?? null)
      conflicts.push({ type, name, ns, reason })
      return isOptional ? [{ ...one, replaced: undefined }] : []
    })
  }
}

function reasonOf({ code, message }: ImportProblem): string {
  return code === 'forbidden' ? `${message} An operator can finish the undo.` : message
}

/** The node cannot check a batch of templates, so this finds the likeliest problem. */
async function missingPlaces(
  steps: readonly ImportStep[],
  { client }: Planning,
): Promise<ImportProblem[]> {
  const problems: ImportProblem[] = []
  for (const path of new Set(steps.map(({ ns }) => ns))) {
    if (await client.namespaces.get(path, { depth: 0 })) continue
    const rows = steps.flatMap(({ ns, row }) => (ns === path ? (row ?? []) : []))
    const message = `The namespace "${path}" does not exist; create it first.`
    problems.push({ rows, code: 'namespace_not_found', message })
  }
  return problems
}

/** A rename is a delete and an add, so that two resources can swap their primary keys. */
function stepsOf(reversal: Reversal, row: number, primaryKey: string | undefined): ImportStep[] {
  const { stored, wanted, replaced } = reversal
  const keys = [stored, wanted].map((one) => one && propertyOf(one.properties, primaryKey))
  if (stored && stored.ns === wanted?.ns && keys[0] === keys[1]) {
    const { after: properties } = differenceOf(stored, wanted)
    const { ns, id, revision: ifRevision } = stored
    const operation = { update: { ns, id, ifRevision, properties } }
    const isDue = Object.keys(properties).length > 0
    return isDue ? [{ row, ns, operation, properties: wanted.properties }] : []
  }
  const steps = [stored ?? [], replaced ?? []]
    .flat()
    .map(({ ns, id, revision: ifRevision, properties }): ImportStep => {
      return { row, ns, operation: { delete: { ns, id, ifRevision } }, properties }
    })
  if (!wanted) return steps
  const { ns, id, properties } = wanted
  return [...steps, { row, ns, operation: { add: { ns, id, properties } }, properties }]
}

/** Describes a reversal as the history will. */
function editsOf({ stored, wanted, replaced }: Reversal, planning: Planning): ResourceEdit[] {
  const { type, template, primaryKey } = planning
  const row = wanted ?? stored
  if (!row) return []
  const { id, ns } = row
  const named = { type, ...(template && { template }), id, ns }
  const edit = {
    ...named,
    ...present({ key: propertyOf(row.properties, primaryKey) }),
    ...differenceOf(stored, wanted),
  }
  if (!wanted) return [{ action: 'delete', ...edit, after: {} }]
  if (!stored) {
    const removal = replaced
      ? editsOf({ name: '', stored: replaced, wanted: undefined }, planning)
      : []
    return [...removal, { action: 'add', ...edit, before: {} }]
  }
  if (stored.ns !== ns) return [{ action: 'move', ...edit, from: stored.ns }]
  return Object.keys(edit.after).length > 0 ? [{ action: 'update', ...edit }] : []
}

function differenceOf(
  ...rows: readonly [Reversal['wanted'], Reversal['wanted']]
): Pick<ResourceEdit, 'before' | 'after'> {
  const [before = {}, after = {}] = rows.map((row) => row?.properties)
  const names = Object.keys({ ...before, ...after }).filter(
    (name) => valueIn(before, name) !== valueIn(after, name),
  )
  const valuesIn = (properties: typeof before): ResourceEdit['before'] =>
    Object.fromEntries(names.map((name) => [name, valueIn(properties, name)]))
  return { before: valuesIn(before), after: valuesIn(after) }
}
