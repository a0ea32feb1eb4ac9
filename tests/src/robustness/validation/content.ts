/**
 * Checks the whole content of a catalog: it stays as it was, and a forced recovery only takes back
 * the newest revisions.
 *
 * @module
 */

import type { Watched } from '../model/watched.ts'
import type { Step, Write } from '../model/write.ts'

/** The value of each key. */
export type Content = ReadonlyMap<string, string>

export interface ContentHistory {
  readonly writes: readonly Write[]
  /** Their events contain the writes whose outcome is unknown. */
  readonly watched: readonly Watched[]
  /** Whether the content includes a key. */
  readonly includes: (key: string) => boolean
}

/** Returns the differences. */
export function judgeKept(found: Content, kept: Content): readonly string[] {
  return [...new Set([...kept.keys(), ...found.keys()])].flatMap((key) => {
    const [is, was] = [found.get(key), kept.get(key)]
    return is === was ? [] : `${key} is ${is ?? '(gone)'} instead of ${was ?? '(gone)'}`
  })
}

/**
 * Checks that the content is that of one revision of the history, and not older than the revision
 * that the survivor had. The history starts without content.
 */
export function judgeRecovered(
  found: Content,
  history: ContentHistory,
  hadRevision: number,
): readonly string[] {
  const content = new Map<string, string>()
  let least: readonly string[] | undefined
  const isFound = (): boolean => {
    const problems = judgeKept(found, content)
    least ??= problems
    return problems.length === 0
  }
  for (const [revision, step] of stepsOf(history)) {
    if (revision > hadRevision && isFound()) return []
    for (const [key, value] of step) {
      if (!history.includes(key)) continue
      if (value === null) content.delete(key)
      else content.set(key, value)
    }
  }
  if (isFound()) return []
  const first = `the content is not that of revision ${hadRevision}, which the survivor had, or of a later one`
  return [first, ...(least ?? [])]
}

function stepsOf({ writes, watched }: ContentHistory): readonly (readonly [number, Step])[] {
  const changes = watched.flatMap(({ lives }) => lives.flatMap((life) => life.changes))
  const steps = new Map<number, Step>()
  for (const { revision, step } of [...writes, ...changes]) {
    if (revision !== undefined)
      steps.set(revision, new Map([...(steps.get(revision) ?? []), ...step]))
  }
  return [...steps].sort(([left], [right]) => left - right)
}
