/**
 * Splits the steps of an import into independent batches. Every batch can then be checked before
 * any batch is written, and an interruption leaves no row half done.
 *
 * @module
 */

import { LIMITS } from '@rollcall/protocol'
import type { ImportStep } from './plan.ts'
import { propertyOf } from './properties.ts'

/** Half of the size limit for a request and for a commit. */
const BATCH_MAX_BYTES = 512 * 1_024
/** The overhead of a step: the id and key of a stored resource, or the JSON around an operation. */
const STEP_BYTES = 128
/** Stays below the limit of 95 namespaces that one write may change. */
const BATCH_MAX_NAMESPACES = 80
/** Leaves room for the one operation that a check may append. */
const BATCH_MAX_STEPS = LIMITS.resourcesPerRequestMax - 1
const NOT_ASCII = /[\u0080-\uFFFF]/g

type Unit = [ImportStep, ...ImportStep[]]

export function batchesOf(
  steps: readonly ImportStep[],
  primaryKey: string | undefined,
): ImportStep[][] {
  const batches: ImportStep[][] = []
  let batch: ImportStep[] = []
  let bytes = 0
  let namespaces = new Set<string>()
  for (const unit of unitsOf(steps, primaryKey).sort(compareUnits)) {
    const more = unit.reduce((sum, step) => sum + bytesOf(step, primaryKey), 0)
    const others = new Set(unit.map(({ ns }) => ns).filter((ns) => !namespaces.has(ns)))
    const isFull =
      bytes + more > BATCH_MAX_BYTES ||
      batch.length + unit.length > BATCH_MAX_STEPS ||
      namespaces.size + others.size > BATCH_MAX_NAMESPACES
    if (isFull || batches.length === 0) {
      batch = []
      batches.push(batch)
      bytes = 0
      namespaces = new Set()
    }
    for (const step of unit) {
      batch.push(step)
      namespaces.add(step.ns)
    }
    bytes += more
  }
  return batches.map(deletesFirst)
}

/**
 * Groups the steps that must be in the same batch: the steps of one row, and each add with the
 * delete that frees its id or primary key.
 */
export function unitsOf(steps: readonly ImportStep[], primaryKey: string | undefined): Unit[] {
  const units = new Map<ImportStep, Unit>(steps.map((step) => [step, [step]]))
  const join = (one: ImportStep, other: ImportStep | undefined): void => {
    const left = units.get(one)
    const right = other && units.get(other)
    if (!left || !right || left === right) return
    const [small, large] = left.length < right.length ? [left, right] : [right, left]
    for (const step of small) {
      large.push(step)
      units.set(step, large)
    }
  }
  const freed = new Map<string, ImportStep>()
  for (const step of steps) {
    if (!('delete' in step.operation)) continue
    for (const slot of slotsOf(step, step.operation.delete.id, primaryKey)) freed.set(slot, step)
  }
  for (const [at, step] of steps.entries()) {
    if (step.row !== undefined && steps[at - 1]?.row === step.row) join(step, steps[at - 1])
    if (freed.size === 0 || !('add' in step.operation)) continue
    for (const slot of slotsOf(step, step.operation.add.id, primaryKey)) join(step, freed.get(slot))
  }
  return [...new Set(units.values())]
}

export function deletesFirst(steps: readonly ImportStep[]): ImportStep[] {
  const isDelete = ({ operation }: ImportStep): boolean => 'delete' in operation
  return [...steps.filter(isDelete), ...steps.filter((step) => !isDelete(step))]
}

function slotsOf(
  step: ImportStep,
  id: string | undefined,
  primaryKey: string | undefined,
): string[] {
  const value = propertyOf(step.properties, primaryKey)
  return [
    ...(id === undefined ? [] : [`${step.ns}\nid ${id}`]),
    ...(value === undefined ? [] : [`${step.ns}\nkey ${value}`]),
  ]
}

/** Sorts removals last, and otherwise by namespace, which keeps the batches full. */
function compareUnits([left]: Unit, [right]: Unit): number {
  const removals = Number(left.row === undefined) - Number(right.row === undefined)
  if (removals !== 0 || left.ns === right.ns) return removals
  return left.ns < right.ns ? -1 : 1
}

/**
 * Returns an upper bound for the size of a step in both the request and the commit. An update
 * stores the whole resource again.
 */
function bytesOf({ operation, properties }: ImportStep, primaryKey: string | undefined): number {
  const stored = 'update' in operation ? JSON.stringify(properties) : ''
  const text = JSON.stringify(operation) + stored + (propertyOf(properties, primaryKey) ?? '')
  return STEP_BYTES + text.length + 2 * (text.match(NOT_ASCII)?.length ?? 0)
}
