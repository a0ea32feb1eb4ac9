/**
 * Passes selected keys from a list or a comparison to the page that copies, exports or deletes
 * them. The URL of that page contains the key names, so that a reload cannot widen the task to the
 * whole folder.
 *
 * @module
 */

import type { ReactNode } from 'react'
import type { KeyPair, KeyPlan, KeySelection } from '@rollcall/inventory/keys'
import { to } from '../../parts/route.ts'
import { SelectionBar, type Selection } from '../../parts/selection.tsx'
import { number } from '../../parts/text.tsx'
import { useTasks, type Task } from './key-tasks.tsx'

const LABELS: Partial<Record<Task, string>> = { copy: 'Copy', export: 'Export', delete: 'Delete' }

/** Returns the URL parameter `only`, which lists the selected names relative to their folder. */
function parameterOf(folder: string, { keys, folders }: KeySelection): string {
  const relative = (names: readonly string[]): string[] =>
    names.map((name) => name.slice(folder.length))
  return JSON.stringify({ keys: relative(keys), folders: relative(folders) })
}

/** Parses the URL parameter `only`. A malformed parameter selects nothing. */
export function selectionIn(folder: string, parameter: string): KeySelection {
  try {
    const { keys, folders } = JSON.parse(parameter) as KeySelection
    const whole = (names: readonly string[]): string[] => names.map((name) => folder + name)
    return { keys: whole(keys), folders: whole(folders) }
  } catch {
    return { keys: [], folders: [] }
  }
}

interface ListedProps<Row> {
  readonly folder: string
  readonly selection: Selection<Row>
}

/** The actions for the selected rows of a key list. A row without a revision is a folder. */
export function ListedTasks<Row extends { readonly key: string; readonly modRevision?: number }>({
  folder,
  selection,
}: ListedProps<Row>): ReactNode {
  const namesOf = (isFolder: boolean): string[] =>
    selection.rows
      .filter((row) => (row.modRevision === undefined) === isFolder)
      .map(({ key }) => key)
  const only = parameterOf(folder, { keys: namesOf(false), folders: namesOf(true) })
  return (
    <SelectionBar selection={selection}>
      {useTasks(folder, 'selection').map((mode) => (
        <a key={mode} href={to('transfer', { name: folder, mode, only })}>
          {LABELS[mode]}
        </a>
      ))}
    </SelectionBar>
  )
}

interface ComparedProps {
  readonly plan: KeyPlan
  readonly selection: Selection<KeyPair>
}

/**
 * The actions for the selected rows of a comparison. Copy and export apply to the source keys, and
 * delete applies to the target keys.
 */
export function ComparedTasks({ plan, selection }: ComparedProps): ReactNode {
  const source = plan.source?.name ?? ''
  const target = plan.target.name
  const here = selection.rows.flatMap((pair) => pair.source?.key ?? [])
  const there = selection.rows.flatMap((pair) => pair.stored?.key ?? [])
  const ofTarget = useTasks(target, 'selection')
  const href = (mode: Task, folder: string, keys: readonly string[]): string => {
    const only = parameterOf(folder, { keys, folders: [] })
    return to('transfer', { name: folder, mode, only, ...(mode === 'copy' && { target }) })
  }
  const mayWrite = ofTarget.includes('delete')
  return (
    <SelectionBar selection={selection}>
      {here.length > 0 && mayWrite && (
        <a href={href('copy', source, here)}>Copy {number(here.length)} to the target</a>
      )}
      {here.length > 0 && <a href={href('export', source, here)}>Export {number(here.length)}</a>}
      {there.length > 0 && mayWrite && (
        <a href={href('delete', target, there)}>Delete {number(there.length)} from the target</a>
      )}
    </SelectionBar>
  )
}
