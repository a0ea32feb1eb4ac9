/**
 * Ends a long-running command at a signal, or when its parent or the reader of its output is gone.
 *
 * @module
 */

import type { EventEmitter } from 'node:events'
import type { Readable } from 'node:stream'

/** Disposing removes the signal handlers. */
export interface Lifetime extends Disposable {
  readonly signal: AbortSignal
  /** Aborts at the second signal. */
  readonly hurry: AbortSignal
  /** Exits even while background work is pending. */
  readonly exit: (code: number) => void
}

export interface LifetimeOptions {
  /** Emits the signals. */
  readonly process: EventEmitter
  /** A pipe that closes with the parent process; undefined without `ROLLCALL_PARENT_PIPE`. */
  readonly parentPipe: Readable | undefined
  /** Aborts when the reader of the output has closed it. */
  readonly outputGone: AbortSignal
  /** Exits without cleaning up. */
  readonly exitAtOnce: (code: number) => void
}

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const

const EXIT_CODE_OF_SIGINT = 130

/** The first SIGINT ends the command, the second exits at once. */
export function openLifetime(options: LifetimeOptions): Lifetime {
  const { process, parentPipe, outputGone, exitAtOnce } = options
  const ending = new AbortController()
  const hurrying = new AbortController()
  let signals = 0
  let interrupts = 0
  const end = () => {
    ending.abort()
  }
  const onSignal = () => {
    signals += 1
    end()
    if (signals > 1) hurrying.abort()
  }
  const onInterrupt = () => {
    interrupts += 1
    if (interrupts > 1) exitAtOnce(EXIT_CODE_OF_SIGINT)
    else onSignal()
  }
  const listenerOf = (name: string) => (name === 'SIGINT' ? onInterrupt : onSignal)
  for (const name of SIGNALS) process.on(name, listenerOf(name))
  const releasePipe = parentPipe && endWith(parentPipe, end)
  outputGone.addEventListener('abort', end)
  if (outputGone.aborted) end()
  return {
    signal: ending.signal,
    hurry: hurrying.signal,
    exit: exitAtOnce,
    [Symbol.dispose]() {
      for (const name of SIGNALS) process.off(name, listenerOf(name))
      outputGone.removeEventListener('abort', end)
      releasePipe?.()
    },
  }
}

/** Only the parent holds the pipe open, so the pipe closes even if the parent crashes. */
function endWith(pipe: Readable, end: () => void): () => void {
  const events = ['end', 'close', 'error'] as const
  for (const event of events) pipe.on(event, end)
  pipe.resume()
  if (pipe.readableEnded || pipe.destroyed) end()
  return () => {
    for (const event of events) pipe.off(event, end)
    // An open pipe would keep the process alive.
    pipe.destroy()
  }
}
