/**
 * Formats the preview, the progress and the result of `resource import`.
 *
 * @module
 */

import type { ImportPlan, ImportProgress, PartialPlan, PropertyChanges } from '@rollcall/inventory'
import { countText, faultsText, KIND_WORDS } from '@rollcall/protocol'
import { propertiesText } from '../../options/properties.ts'

const SHOWN_OF_EACH_KIND = 20
/** A phase prints a line after this many items, and at its end. A shorter phase prints nothing. */
const PROGRESS_STEP = 10_000

const VERBS = {
  done: ['Added', 'updated', 'moved', 'removed'],
  planned: ['Would add', 'update', 'move', 'remove'],
} as const

const PHASES: Readonly<Record<ImportProgress['phase'], readonly [string, string]>> = {
  reading: ['Read', 'stored resources'],
  placing: ['Placed', 'machines'],
  checking: ['Checked', 'writes'],
  creating: ['Created', 'namespaces'],
  writing: ['Made', 'writes'],
}

/** Summarizes an import. Omits counts of 0, except the number of added resources. */
export function summaryText(plan: ImportPlan, tense: keyof typeof VERBS): string {
  const [add, ...verbs] = VERBS[tense]
  const others = [plan.updates, plan.moves, plan.removals].map(({ length }, at) =>
    length === 0 ? '' : `, ${verbs[at]} ${length}`,
  )
  const unchanged = plan.unchanged === 0 ? '' : `; ${plan.unchanged} unchanged`
  const namespaces =
    plan.namespaces.length === 0 ? '' : `${countText(plan.namespaces.length, 'namespace')} and `
  return `${add} ${namespaces}${countText(plan.adds.length, 'resource')}${others.join('')}${unchanged}.`
}

export function previewLines(plan: PartialPlan): string[] {
  return [
    ...firstLines('create', plan.namespaces, ({ path, kind }) => `${KIND_WORDS[kind]} ${path}`),
    ...firstLines(
      'add',
      plan.adds,
      (one) => `row ${one.row} to ${one.ns}: ${propertiesText(one.properties)}`,
    ),
    ...firstLines(
      'update',
      plan.updates,
      (one) => `row ${one.row}, ${one.name} in ${one.ns}: ${changesText(one.changes)}`,
    ),
    ...firstLines(
      'move',
      plan.moves,
      (one) => `row ${one.row}, ${one.name} from ${one.from} to ${one.to}`,
    ),
    ...firstLines('remove', plan.removals, (one) => `${one.name} from ${one.ns}`),
    ...firstLines(
      'incomplete',
      plan.incomplete,
      (one) => `row ${one.row}, ${one.name} in ${one.ns}: ${faultsText(one.faults)}`,
    ),
    ...firstLines('reject', plan.rejected, ({ rows, message }) => {
      const more = rows.length > 1 ? ` and ${rows.length - 1} more` : ''
      return `row ${rows[0]}${more}: ${message}`
    }),
    summaryText(plan, 'planned'),
  ]
}

/**
 * Returns a function that turns progress reports into lines. It skips most reports, so that the
 * output suits a log file.
 */
export function progressTexts(): (progress: ImportProgress) => string | undefined {
  const steps = new Map<ImportProgress['phase'], number>()
  return ({ phase, done, total }) => {
    const step = Math.floor(done / PROGRESS_STEP)
    if (step === 0 || (step === steps.get(phase) && done !== total)) return undefined
    steps.set(phase, step)
    const [verb, items] = PHASES[phase]
    return `${verb} ${done}${total === undefined ? '' : ` of ${total}`} ${items}.`
  }
}

function firstLines<T>(verb: string, items: readonly T[], textOf: (item: T) => string): string[] {
  const texts = items.slice(0, SHOWN_OF_EACH_KIND).map(textOf)
  const more = items.length - texts.length
  if (more > 0) texts.push(`${more} more; --json lists all`)
  return texts.map((text) => `${verb.padEnd(6)} ${text}`)
}

export function changesText(changes: PropertyChanges): string {
  const text = (value: string | null): string => (value === null ? 'none' : JSON.stringify(value))
  const entries = Object.entries(changes)
  return entries.map(([name, { from, to }]) => `${name} ${text(from)} -> ${text(to)}`).join(', ')
}
