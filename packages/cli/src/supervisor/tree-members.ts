/**
 * Finds the processes that belong to a command.
 *
 * No single criterion finds all of them. A process loses its parent when the parent exits, leaves
 * the session with `setsid`, and drops its tag with `env -i`.
 *
 * @module
 */

import type { ProcessRow } from './process-table.ts'

export interface TreeSigns {
  /** The tag that marks the environment of the command and its descendants. */
  readonly tag: string
  /** The pid of the command, until it has ended. */
  readonly root?: number | undefined
  /** Set if the command has a session of its own. */
  readonly session?: number | undefined
  /** The keys of the members at the last listing. */
  readonly known?: ReadonlySet<string>
}

/** Returns the processes with any of the signs, and their descendants. */
export function membersOf(rows: readonly ProcessRow[], signs: TreeSigns): readonly ProcessRow[] {
  const { tag, root, session, known } = signs
  const hasSign = (row: ProcessRow) =>
    row.pid === root ||
    row.session === session ||
    row.tags.includes(tag) ||
    known?.has(row.key) === true
  return withDescendants(rows, rows.filter(hasSign))
}

/** Returns `tops` and their descendants among `rows`, each once. */
export function withDescendants(
  rows: readonly ProcessRow[],
  tops: readonly ProcessRow[],
): readonly ProcessRow[] {
  const found = new Map(tops.map((row) => [row.pid, row]))
  for (let before = 0; before < found.size;) {
    before = found.size
    for (const row of rows) if (found.has(row.parent)) found.set(row.pid, row)
  }
  return [...found.values()]
}
