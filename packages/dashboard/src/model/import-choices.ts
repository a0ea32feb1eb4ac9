/**
 * The choices of an import as a request, and its plan as the lines of a preview.
 *
 * @module
 */

import type { ImportPlan, ImportRequest } from '@rollcall/inventory'
import { faultsText } from '@rollcall/protocol'

export interface Choices {
  readonly update: boolean
  readonly place: boolean
  readonly prune: boolean
  /** Empty: the id, then the primary key. */
  readonly key: string
}

export const KINDS = ['problem', 'incomplete', 'remove', 'move', 'change', 'add'] as const
export type ChangeKind = (typeof KINDS)[number]

export interface PlanLine {
  readonly index: number
  readonly kind: ChangeKind
  readonly rows: readonly number[]
  readonly name: string
  readonly ns: string
  readonly details: readonly string[]
}

/** The messages of an import name the options of the command. */
const WORDS: readonly (readonly [RegExp, string])[] = [
  [/: --map COLUMN=[^\s]*\.$/g, ' under “Columns”.'],
  [
    /(Ren|N)ame it with --map .*, or drop it with --map "?(.*?)="?(?=\.|$)/g,
    'To omit it, write $2 into “Omitted columns”',
  ],
  [/: --encoding \S+\.$/g, ' under “Encoding”.'],
  [/--map\b( COLUMN=\w*)?/g, '“Columns”'],
  [/--update\b/g, '“Update”'],
  [/--place\b/g, '“Place”'],
  [/--prune(?![\w-])/g, '“Remove”'],
  [/--key\b( PROPERTY)?/g, '“Identify by”'],
  [/--format\b/g, '“Format”'],
  [/--delimiter\b/g, '“Separator”'],
  [/--encoding\b/g, '“Encoding”'],
  [/--ns\b/g, 'the page of a leaf'],
]

export function inWordsOfPage(message: string): string {
  return WORDS.reduce((text, [option, words]) => text.replace(option, words), message)
}

/** The mapping that drops the columns of a list with commas. */
export function omitting(list: string): Record<string, string> {
  const names = list.split(',').flatMap((name) => name.trim() || [])
  return Object.fromEntries(names.map((name) => [name, '']))
}

/** Sets no limit for removals, since the user sees them before the import. */
export function optionsOf(
  ns: string,
  { update, place, prune, key }: Choices,
): Omit<ImportRequest, 'type' | 'rows'> {
  return {
    update,
    place,
    prune,
    ...((prune || (!place && ns !== '')) && { ns }),
    ...(key !== '' && { key }),
    ...(prune && { pruneMax: Number.MAX_SAFE_INTEGER }),
  }
}

/** What needs attention comes first. */
export function planLines(plan: Omit<ImportPlan, 'work'>): PlanLine[] {
  const shown = (value: string | null): string => (value === null ? 'none' : `“${value}”`)
  const lines: Omit<PlanLine, 'index'>[] = [
    ...plan.problems.map(({ rows, message }) => ({
      kind: 'problem' as const,
      rows,
      name: '',
      ns: '',
      details: [inWordsOfPage(message)],
    })),
    ...plan.incomplete.map(({ row, name, ns, faults }) => ({
      kind: 'incomplete' as const,
      rows: [row],
      name,
      ns,
      details: [faultsText(faults)],
    })),
    ...plan.removals.map(({ name, ns }) => ({
      kind: 'remove' as const,
      rows: [],
      name,
      ns,
      details: [],
    })),
    ...plan.moves.map(({ row, name, from, to }) => ({
      kind: 'move' as const,
      rows: [row],
      name,
      ns: from,
      details: [`${from} → ${to}`],
    })),
    ...plan.updates.map(({ row, name, ns, changes }) => ({
      kind: 'change' as const,
      rows: [row],
      name,
      ns,
      details: Object.entries(changes).map(
        ([property, { from, to }]) => `${property}: ${shown(from)} → ${shown(to)}`,
      ),
    })),
    ...plan.adds.map(({ row, name, ns, properties }) => ({
      kind: 'add' as const,
      rows: [row],
      name,
      ns,
      details: [
        Object.entries(properties)
          .map((pair) => pair.join('='))
          .join('  '),
      ],
    })),
  ]
  return lines.map((line, index) => ({ ...line, index }))
}
