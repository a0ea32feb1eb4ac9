/**
 * Converts the user's import choices into a request, and an import plan into preview lines.
 *
 * @module
 */

import type { ImportPlan, ImportRequest, PartialPlan, PropertyChanges } from '@rollcall/inventory'
import { faultsText, KIND_WORDS } from '@rollcall/protocol'
import { pairsOf } from './filter.ts'
import { parentOf } from './tree.ts'

export interface Choices {
  readonly update: boolean
  readonly place: boolean
  readonly createNamespaces?: boolean
  readonly prune: boolean
  /** Imports the valid rows of a file that has problems. It has no effect with `prune`. */
  readonly skip?: boolean
  /** The property that identifies a resource. If empty, the id is used, then the primary key. */
  readonly key: string
}

export const KINDS = [
  'problem',
  'rejected',
  'incomplete',
  'remove',
  'create',
  'move',
  'change',
  'add',
] as const
export type ChangeKind = (typeof KINDS)[number]

export interface PlanLine {
  readonly kind: ChangeKind
  readonly rows: readonly number[]
  readonly name: string
  readonly ns: string
  readonly details: readonly string[]
}

/**
 * Import messages name command-line options. These patterns replace them with the page's labels.
 */
const WORDS: readonly (readonly [RegExp, string])[] = [
  [/: --map COLUMN=[^\s]*\.(?= |$)/g, ' under “Columns”.'],
  [
    /(Ren|N)ame it with --map .*, or drop it with --map "?(.*?)="?(?=\.|$)/g,
    'To omit it, write $2 into “Omitted columns”',
  ],
  [/(?<=whose sample is right): .*/g, '.'],
  [/--update --map (\S+)=ip/g, '“Update”, and rename $1 to ip under “Columns”'],
  [/use --map status=\w+/g, 'rename it under “Columns”'],
  [/Omit a column with --map .*$/g, 'To omit a column, clear its name under “Columns”.'],
  [/--sheet\b/g, '“Sheet”'],
  [/ \| rollcall resource import machine --ns LEAF/g, ' > hosts.json, and choose that file'],
  [/--map\b( COLUMN=\w*)?/g, '“Columns”'],
  [/--update\b/g, '“Update”'],
  [/--create-namespaces\b/g, '“Create”'],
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

/** Returns a column mapping that drops the columns named in a comma-separated list. */
export function omitting(list: string): Record<string, string> {
  const names = list.split(',').flatMap((name) => name.trim() || [])
  return Object.fromEntries(names.map((name) => [name, '']))
}

/** Returns the import options. Removals have no limit, because the preview shows them first. */
export function optionsOf(
  ns: string,
  { update, place, createNamespaces, prune, key }: Choices,
): Omit<ImportRequest, 'type' | 'rows'> {
  return {
    update,
    place,
    prune,
    ...((prune || (!place && ns !== '')) && { ns }),
    ...(createNamespaces && !place && { createNamespaces }),
    ...(key !== '' && { key }),
    ...(prune && { pruneMax: Number.MAX_SAFE_INTEGER }),
  }
}

/** Returns the lines of the preview, starting with the lines that need attention. */
export function planLines(
  plan: Omit<ImportPlan, 'work'> & Partial<Pick<PartialPlan, 'rejected'>>,
): PlanLine[] {
  const shown = (value: string | null): string => (value === null ? 'none' : `“${value}”`)
  const line = (
    kind: ChangeKind,
    { row, name, ns }: { readonly row?: number; readonly name: string; readonly ns: string },
    details: readonly string[],
  ): PlanLine => ({ kind, rows: row === undefined ? [] : [row], name, ns, details })
  const changesOf = (changes: PropertyChanges): string[] =>
    Object.entries(changes).map(([name, { from, to }]) => `${name}: ${shown(from)} → ${shown(to)}`)
  const problemLines = (kind: ChangeKind, problems: ImportPlan['problems'] = []): PlanLine[] =>
    problems.map(({ rows, message }) => ({
      ...line(kind, { name: '', ns: '' }, [inWordsOfPage(message)]),
      rows,
    }))
  return [
    ...problemLines('problem', plan.problems),
    ...problemLines('rejected', plan.rejected),
    ...plan.incomplete.map((one) => line('incomplete', one, [faultsText(one.faults)])),
    ...plan.removals.map((one) => line('remove', one, [])),
    ...plan.namespaces.map(({ path, kind }) =>
      line(
        'create',
        { name: path.slice(path.lastIndexOf('/') + 1), ns: parentOf(path) || 'the root' },
        [KIND_WORDS[kind]],
      ),
    ),
    ...plan.moves.map((one) => line('move', { ...one, ns: one.from }, [`${one.from} → ${one.to}`])),
    ...plan.updates.map((one) => line('change', one, changesOf(one.changes))),
    ...plan.adds.map((one) => line('add', one, [pairsOf(one.properties).join('  ')])),
  ]
}
