/**
 * Plans the undo of a change. An undo consists of ordinary batches, so it needs the usual rights,
 * and is itself a change that can be undone.
 *
 * @module
 */

import { present, type Resource, type ResourceChange, type ResourceEdit } from '@rollcall/protocol'
import { batchesOf } from '../import/batches.ts'
import { checkBatches } from '../import/check.ts'
import { groupBy } from '../import/match.ts'
import type { ImportOptions, ImportProblem, ImportStep } from '../import/plan.ts'
import { MACHINE, propertyOf, valueIn } from '../import/properties.ts'
import {
  addressNotes,
  deadNotes,
  MOVES_NOTE,
  namespaceNotes,
  patternNotes,
  twinNotes,
  undoNotes,
} from './notes.ts'
import { planNamespaces, type RestoredNamespace } from './plan-namespaces.ts'
import { readChange, readPresentRows, type UndoClient } from './reads.ts'
import type { Reversal } from './reversal.ts'
import { reverseEdits, type UndoConflict } from './reverse.ts'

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
  /** The namespaces that the undo restores before its edits. */
  readonly namespaces: readonly RestoredNamespace[]
  /** What the undo does to resources. */
  readonly edits: readonly ResourceEdit[]
  readonly conflicts: readonly UndoConflict[]
  readonly batches: readonly UndoBatch[]
  /** Warnings about the edits that the undo does not reverse. */
  readonly notes: readonly string[]
}

type ListPlan = Omit<UndoPlan, 'change' | 'namespaces'>

interface Planning extends List, ImportOptions {
  readonly client: UndoClient
  readonly change: string
  readonly primaryKey: string | undefined
  readonly deletedPaths: readonly string[]
  /** The namespaces that the undo creates. The node cannot check writes there beforehand. */
  readonly newPaths: ReadonlySet<string>
}

/** Reads the change and the present resources, and writes nothing. Throws `resource_not_found`. */
export async function planUndo(
  client: UndoClient,
  id: string,
  options: ImportOptions = {},
): Promise<UndoPlan> {
  const change = await readChange(client, id, options)
  const caller = await client.whoami()
  const { namespaces, conflicts } = await planNamespaces(client, change, caller)
  const deletedPaths = (change.deletedNamespaces ?? []).map(({ path }) => path)
  const newPaths = new Set(
    namespaces.flatMap((one) => (one.ifRevision === undefined ? one.path : [])),
  )
  const common = { ...options, client, change: id, deletedPaths, newPaths }
  const reversible = change.origin === 'node' ? change.edits.map(withoutTimeOfDeath) : change.edits
  const lists = groupBy(reversible, ({ type, template }) => JSON.stringify([type, template]))
  const plans: ListPlan[] = []
  for (const edits of lists.values()) {
    const { type, template = false } = edits[0]
    const primaryKey = (await client.types.get(type))?.primaryKey ?? undefined
    plans.push(await planList(edits, { ...common, type, template, primaryKey }))
  }
  return {
    change,
    namespaces,
    edits: plans.flatMap(({ edits }) => edits),
    conflicts: [...conflicts, ...plans.flatMap((plan) => plan.conflicts)],
    batches: plans.flatMap(({ batches }) => batches),
    notes: [
      ...undoNotes(change, caller),
      ...namespaceNotes(change, namespaces),
      ...patternNotes(namespaces, caller),
      ...new Set(plans.flatMap(({ notes }) => notes)),
    ],
  }
}

/**
 * Omits `deadSince` from a machine that the node has removed for being dead too long. With the old
 * value, the node would remove the restored machine again at once.
 */
function withoutTimeOfDeath(edit: ResourceEdit): ResourceEdit {
  if (edit.action !== 'delete' || edit.type !== MACHINE) return edit
  const { deadSince: _, ...before } = edit.before
  return { ...edit, before }
}

async function planList(edits: readonly ResourceEdit[], planning: Planning): Promise<ListPlan> {
  const { type, template, primaryKey } = planning
  const rows = await readPresentRows(edits, planning)
  const reversed = reverseEdits(edits, { ...rows, primaryKey })
  const conflicts = [...reversed.conflicts]
  let reversals = reversed.reversals
  // Without a refused write, another one may lack its primary key, so the check is repeated.
  for (;;) {
    const steps = reversals.flatMap((one, row) => stepsOf(one, row, primaryKey))
    const checked = steps.filter(({ ns }) => !planning.newPaths.has(ns))
    const problems = template
      ? await missingPlaces(checked, planning)
      : await checkBatches(batchesOf(checked, primaryKey), { ...planning, hasRoute: true })
    const reasons = new Map(
      problems.flatMap((problem) => problem.rows.map((row) => [row, reasonOf(problem)])),
    )
    if (reasons.size === 0) {
      const planned = reversals.flatMap((one) => editsOf(one, planning))
      return {
        edits: planned,
        conflicts,
        batches: batchesOf(steps, primaryKey).map((batch) => ({ type, template, steps: batch })),
        notes: [
          ...twinNotes(reversals),
          ...addressNotes(reversals),
          ...deadNotes(planned),
          ...(rows.mayLackMoves ? [MOVES_NOTE] : []),
        ],
      }
    }
    reversals = reversals.flatMap((one, row) => {
      const reason = reasons.get(row)
      if (reason === undefined) return [one]
      const { name, replaced = [], wanted, stored } = one
      // A team may restore its machine, although it may not delete the row in the pool.
      const optional = replaced.filter(({ ns }) => ns !== wanted?.ns)
      const places = optional.length > 0 ? optional : [wanted ?? stored]
      for (const place of places) conflicts.push({ type, name, ns: place?.ns ?? null, reason })
      const needed = replaced.filter(({ ns }) => ns === wanted?.ns)
      return optional.length > 0 ? [{ ...one, replaced: needed }] : []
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
    const found = await client.namespaces.get(path, { depth: 0 })
    if (found && found.kind !== 'leaf') continue
    const rows = steps.flatMap(({ ns, row }) => (ns === path ? (row ?? []) : []))
    const message = found
      ? `The namespace "${path}" is a leaf now, and only a branch has templates.`
      : `The namespace "${path}" does not exist; create it first.`
    problems.push({ rows, code: 'namespace_not_found', message })
  }
  return problems
}

/** A rename is a delete and an add, so that two resources can swap their primary keys. */
function stepsOf(reversal: Reversal, row: number, primaryKey: string | undefined): ImportStep[] {
  const { stored, wanted, replaced = [] } = reversal
  const deleteOf = ({ ns, id, revision: ifRevision, properties }: Resource): ImportStep => {
    return { row, ns, operation: { delete: { ns, id, ifRevision } }, properties }
  }
  const keys = [stored, wanted].map((one) => one && propertyOf(one.properties, primaryKey))
  if (stored && stored.ns === wanted?.ns && keys[0] === keys[1]) {
    const { after: properties } = differenceOf(stored, wanted)
    const { ns, id, revision: ifRevision } = stored
    const operation = { update: { ns, id, ifRevision, properties } }
    const isDue = Object.keys(properties).length > 0
    const update = { row, ns, operation, properties: wanted.properties }
    return [...replaced.map(deleteOf), ...(isDue ? [update] : [])]
  }
  const steps = [stored ?? [], replaced].flat().map(deleteOf)
  if (!wanted) return steps
  const { ns, id, properties } = wanted
  return [...steps, { row, ns, operation: { add: { ns, id, properties } }, properties }]
}

/** Describes a reversal as the history will. */
function editsOf(reversal: Reversal, planning: Planning): ResourceEdit[] {
  const removals = (reversal.replaced ?? []).map((stored) => ({ stored, wanted: undefined }))
  return [...removals, reversal].flatMap((one) => editOf(one, planning))
}

function editOf(
  { stored, wanted }: Pick<Reversal, 'stored' | 'wanted'>,
  { type, template, primaryKey }: Planning,
): ResourceEdit[] {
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
  if (!stored) return [{ action: 'add', ...edit, before: {} }]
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
