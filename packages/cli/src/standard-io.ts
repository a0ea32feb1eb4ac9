/**
 * Writes to stdout and stderr, which may be a terminal, a file or a pipe.
 *
 * @module
 */

import { once } from 'node:events'
import type { Writable } from 'node:stream'
import type { Io } from './context.ts'
import { plainText } from './output.ts'

export interface StandardIo extends Io {
  /** Aborts when the reader of stdout is gone (`rollcall watch … | head`). */
  readonly outputGone: AbortSignal
  /** From now on, output that cannot be written is dropped. */
  readonly ignoreOutputErrors: () => void
}

export interface StandardStreams {
  readonly stdout: Writable & { readonly isTTY?: boolean; readonly columns?: number }
  readonly stderr: Writable
  /** Exits because the output cannot be written, for example on a full disk. */
  readonly fail: (error: Error) => void
}

/** A reader that closes the pipe is not an error. */
export function standardIo({ stdout, stderr, fail }: StandardStreams): StandardIo {
  const isTerminal = stdout.isTTY === true
  const outputGone = new AbortController()
  let ignoresErrors = false
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE' || ignoresErrors) outputGone.abort()
    else fail(error)
  })
  // A closed terminal or a full disk must not keep a command from stopping in order.
  stderr.on('error', () => {})
  return {
    out(line) {
      if (!outputGone.signal.aborted) stdout.write(`${plainText(line)}\n`)
    },
    async bytes(bytes) {
      const { signal } = outputGone
      if (signal.aborted || stdout.write(bytes)) return
      // The abort only means that the reader has closed the pipe.
      await once(stdout, 'drain', { signal }).catch((error: unknown) => {
        if (!signal.aborted) throw error
      })
    },
    isTerminal,
    // A terminal that does not know its size reports 0.
    columns: isTerminal && stdout.columns !== 0 ? stdout.columns : undefined,
    err(line) {
      stderr.write(`${plainText(line)}\n`)
    },
    outputGone: outputGone.signal,
    ignoreOutputErrors() {
      ignoresErrors = true
    },
  }
}
