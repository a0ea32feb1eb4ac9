/**
 * Writes to stdout and stderr, which may be a terminal, a file or a pipe, and asks the person at the
 * terminal before a command destroys something.
 *
 * @module
 */

import { once } from 'node:events'
import { closeSync, constants, openSync, write } from 'node:fs'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { tryOr } from '@rollcall/runtime'
import type { Io } from '../context.ts'
import { plainContent, plainText } from './output.ts'

const WAITING_LINES_MAX = 1_000

export interface StandardIo extends Io {
  /** Aborts when the reader of stdout is gone (`rollcall watch … | head`). */
  readonly outputGone: AbortSignal
  /** From now on, lines are written by another thread, and dropped if they cannot be written. */
  readonly writeInBackground: () => void
}

export interface StandardStreams {
  readonly stdout: Writable & {
    readonly fd: number
    readonly isTTY?: boolean
    readonly columns?: number
  }
  readonly stderr: Writable & { readonly fd: number }
  /** Exits because the output cannot be written, for example on a full disk. */
  readonly fail: (error: NodeJS.ErrnoException) => void
}

/** Creates the `Io` for the standard streams. It is not an error if the reader closes the pipe. */
export function standardIo({ stdout, stderr, fail }: StandardStreams): StandardIo {
  const isTerminal = stdout.isTTY === true
  const outputGone = new AbortController()
  let background: BackgroundLines | undefined
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE') outputGone.abort()
    else fail(error)
  })
  // A closed terminal or a full disk must not prevent a graceful shutdown.
  stderr.on('error', () => {})
  return {
    out(line) {
      if (background) background.add(stdout.fd, line)
      else if (!outputGone.signal.aborted) stdout.write(`${plainText(line)}\n`)
    },
    async bytes(bytes) {
      const { signal } = outputGone
      const output = isTerminal ? plainContent(new TextDecoder().decode(bytes)) : bytes
      if (signal.aborted || stdout.write(output)) return
      // The abort only means that the reader has closed the pipe.
      await once(stdout, 'drain', { signal }).catch((error: unknown) => {
        if (!signal.aborted) throw error
      })
    },
    isTerminal,
    // A terminal that does not know its size reports 0.
    columns: isTerminal && stdout.columns !== 0 ? stdout.columns : undefined,
    err(line) {
      if (background) background.add(stderr.fd, line)
      else stderr.write(`${plainText(line)}\n`)
    },
    outputGone: outputGone.signal,
    writeInBackground() {
      background ??= new BackgroundLines()
    },
  }
}

/**
 * Writes lines asynchronously. A write on the main thread would block all timers while a pipe is
 * full.
 */
class BackgroundLines {
  readonly #waiting: { readonly fd: number; readonly text: string }[] = []

  add(fd: number, line: string): void {
    if (this.#waiting.length === WAITING_LINES_MAX) return
    if (this.#waiting.push({ fd, text: `${plainText(line)}\n` }) === 1) this.#writeNext()
  }

  #writeNext(): void {
    const [next] = this.#waiting
    if (!next) return
    write(next.fd, next.text, () => {
      this.#waiting.shift()
      this.#writeNext()
    })
  }
}

/** Returns true for `y` and `yes`; false for other answers, at the end of the input, and when `signal` aborts. */
export async function confirm(
  { stdin, stderr }: { readonly stdin: Readable; readonly stderr: Writable },
  question: string,
  signal: AbortSignal,
): Promise<boolean> {
  stderr.write(`${plainText(question)} [y/N] `)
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

/** Whether programs can prompt on `/dev/tty` now, even if the standard streams are redirected. */
export function hasTerminal(): boolean {
  return tryOr(false, () => {
    closeSync(openSync('/dev/tty', constants.O_RDONLY | constants.O_NONBLOCK))
    return true
  })
}
