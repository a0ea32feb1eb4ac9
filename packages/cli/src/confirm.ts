/**
 * Asks the person at the terminal before a command destroys something.
 *
 * @module
 */

import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'

/** Returns true for `y` and `yes`; false for other answers, at the end of the input, and when `signal` aborts. */
export async function confirm(
  { stdin, stderr }: { readonly stdin: Readable; readonly stderr: Writable },
  question: string,
  signal: AbortSignal,
): Promise<boolean> {
  stderr.write(`${question} [y/N] `)
  // The terminal edits the line, and turns Ctrl-C into a signal.
  const lines = createInterface({ input: stdin, terminal: false, signal })
  try {
    for await (const line of lines) return /^y(es)?$/i.test(line.trim())
    stderr.write('\n')
    return false
  } finally {
    lines.close()
  }
}
