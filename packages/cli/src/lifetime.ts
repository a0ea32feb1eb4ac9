/**
 * Ends a long-running command at a signal, or when its parent or the reader of its output is gone.
 * A daemon takes SIGHUP as a request to reload, unless its terminal has closed.
 *
 * @module
 */

import type { EventEmitter } from 'node:events'
import type { Readable } from 'node:stream'
import type { Clock, Reloads } from '@rollcall/runtime'

/** Disposing removes the signal handlers. */
export interface Lifetime extends Disposable {
  readonly signal: AbortSignal
  /** Aborts at the second signal. */
  readonly hurry: AbortSignal
  /** Exits even while background work is pending. */
  readonly exit: (code: number) => void
}

/** How a daemon handles signals that would make other commands exit. */
export interface Daemon {
  /** Receives SIGHUP. */
  readonly reloads?: Reloads
  /** Called at SIGUSR2, which then ends the lifetime: a new process is about to take over. */
  readonly onRestart?: () => void
}

export interface LifetimeOptions extends Daemon {
  /** Whether a standard stream was a terminal at the start, and that terminal has closed. */
  readonly isTerminalGone: () => boolean
  readonly clock: Pick<Clock, 'after'>
  /** Emits the signals. */
  readonly process: EventEmitter
  /** A pipe that closes with the parent process; undefined without `ROLLCALL_PARENT_PIPE`. */
  readonly parentPipe: Readable | undefined
  /** Aborts when the reader of the output has closed it. */
  readonly outputGone: AbortSignal
  /** Exits without cleaning up. */
  readonly exitAtOnce: (code: number) => void
}

/**
 * Delays after SIGHUP at which to check again whether the terminal has closed. An exiting shell
 * sends SIGHUP to its jobs before the terminal closes.
 */
const TERMINAL_LOOKS_MS = [250, 1_000, 5_000]

const EXIT_CODE_OF_SIGINT = 130

/**
 * Installs the signal handlers. The first SIGINT stops the command gracefully, and the second exits
 * at once.
 */
export function openLifetime(options: LifetimeOptions): Lifetime {
  const { process, parentPipe, outputGone, exitAtOnce, onRestart } = options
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
  const listeners = new Map([
    ['SIGINT', onInterrupt],
    ['SIGTERM', onSignal],
    ['SIGQUIT', onSignal],
    ['SIGHUP', () => hangUp(options, onSignal)],
  ])
  if (onRestart) {
    listeners.set('SIGUSR2', () => {
      if (!ending.signal.aborted) onRestart()
      end()
    })
  }
  for (const [name, listener] of listeners) process.on(name, listener)
  const releasePipe = parentPipe && endWith(parentPipe, end)
  outputGone.addEventListener('abort', end)
  if (outputGone.aborted) end()
  return {
    signal: ending.signal,
    hurry: hurrying.signal,
    exit: exitAtOnce,
    [Symbol.dispose]() {
      for (const [name, listener] of listeners) process.off(name, listener)
      outputGone.removeEventListener('abort', end)
      releasePipe?.()
    },
  }
}

function hangUp({ reloads, isTerminalGone, clock }: LifetimeOptions, end: () => void): void {
  if (!reloads || isTerminalGone()) return end()
  reloads.request()
  const look = () => {
    if (isTerminalGone()) end()
  }
  for (const waitMs of TERMINAL_LOOKS_MS) clock.after(waitMs, look, 'background')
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

const PARENT_CHECK_EVERY_MS = 500

/** The part of `process` that is used. */
export interface ChildOfNpx {
  readonly pid: number
  /** Changes when the parent ends. */
  readonly ppid: number
  kill(pid: number, signal: NodeJS.Signals): void
}

/**
 * Sends SIGTERM to this process when its parent ends, if `npx` started it. A signal for `npx` does
 * not reach the command, which would keep running in the background.
 */
export function endWithNpx(process: ChildOfNpx, env: NodeJS.ProcessEnv, clock: Clock): void {
  if (env['npm_lifecycle_event'] !== 'npx') return
  const parent = process.ppid
  const check = () => {
    if (process.ppid === parent) clock.after(PARENT_CHECK_EVERY_MS, check, 'background')
    else process.kill(process.pid, 'SIGTERM')
  }
  clock.after(PARENT_CHECK_EVERY_MS, check, 'background')
}
