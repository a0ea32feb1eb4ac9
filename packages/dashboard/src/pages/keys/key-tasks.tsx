/**
 * Links to the tasks that `key-transfer.tsx` offers for a key or a folder.
 *
 * @module
 */

import type { ReactNode } from 'react'
import { useMay, writing } from '../../live/identity.ts'
import { SEPARATOR } from '../../model/key-text.ts'
import { to } from '../../parts/route.ts'

const TASKS = {
  copy: 'Copy',
  move: 'Move',
  compare: 'Compare',
  import: 'Import',
  export: 'Export',
  delete: 'Delete folder',
} as const

export type Task = keyof typeof TASKS

export function isFolder(name: string): boolean {
  return name === '' || name.endsWith(SEPARATOR)
}

/** Returns the tasks that the principal may do with a key or a folder, or with selected keys of a folder. */
export function useTasks(name: string, of: 'all' | 'selection' = 'all'): Task[] {
  const may = useMay()
  const mayWrite = may(writing('keys', name, isFolder(name) ? { below: 'some' } : {}))
  const offered: Record<Task, boolean> = {
    copy: may(writing('keys', '', { below: 'some' })),
    move: mayWrite && name !== '',
    compare: true,
    import: mayWrite && isFolder(name),
    export: isFolder(name),
    delete: mayWrite && name.endsWith(SEPARATOR),
  }
  if (of === 'selection') {
    const ofSelection = { copy: offered.copy, export: true, delete: mayWrite }
    return (['copy', 'export', 'delete'] as const).filter((task) => ofSelection[task])
  }
  return (Object.keys(TASKS) as Task[]).filter((task) => offered[task])
}

export function KeyTasks({
  name,
  current,
}: {
  readonly name: string
  readonly current?: Task
}): ReactNode {
  return useTasks(name).map((mode) => (
    <a key={mode} href={to('transfer', { name, mode })} aria-current={mode === current}>
      {TASKS[mode]}
    </a>
  ))
}
