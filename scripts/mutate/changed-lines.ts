/**
 * Reads which lines of a file a diff has added or changed.
 *
 * @module
 */

/** Returns a test for line numbers of the new file. `diff` is the output of `git diff -U0`. */
export function changedLinesIn(diff: string): (line: number) => boolean {
  const hunks = Array.from(diff.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))? @@/gm), (header) => ({
    first: Number(header[1]),
    count: Number(header[2] ?? 1),
  }))
  return (line) => hunks.some(({ first, count }) => line >= first && line < first + count)
}
