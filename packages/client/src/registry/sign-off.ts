/**
 * Signs off (cancels registrations and hands over work) when the process receives SIGTERM or
 * SIGINT, and then lets the process exit as it would without the SDK.
 *
 * The other listeners of the signal decide how the process ends:
 *
 * - There are none, or only those of `signal-exit`. The signal is sent again after the sign-off.
 * - They close their servers, and the process ends when nothing is left to do.
 * - They send the signal again, as NestJS does. It is held back until the sign-off is complete.
 * - They call `process.exit()`, as Next.js does. That cannot be delayed, so `atExit` does only the
 *   most urgent steps.
 *
 * @module
 */

import type { EventEmitter } from 'node:events'
import { pause, type Clock } from '@rollcall/runtime'

const SIGNALS = ['SIGTERM', 'SIGINT'] as const
/** Marks the listeners of this module, including those of another copy of the package. */
const SIGNS_OFF = Symbol.for('rollcall.signsOff')
/** One Ctrl-C may arrive twice: from the terminal, and from a parent such as npm. */
const ECHO_MS = 1_000
/**
 * How long to keep the process alive after sending the signal again, so that listeners receive it.
 */
const DELIVERY_MS = 1_000

type Signal = (typeof SIGNALS)[number]

/** The part of `process` that is used. */
export interface SignalledProcess extends EventEmitter {
  readonly pid: number
  kill: (pid: number, signal?: string | number) => boolean
}

export interface SignOffSteps {
  readonly signOff: () => Promise<void>
  /** Called if the process exits during the sign-off. */
  readonly atExit: () => void
}

export interface SignOff extends Disposable {
  /** Resolves when a sign-off that a signal started is complete; immediately if there is none. */
  settled(): Promise<void>
}

/**
 * Calls `signOff` at the first signal. A later signal terminates the process immediately. If a
 * program has several registries, the process exits after the last of them has signed off.
 */
export function signOffAtSignals(
  process: SignalledProcess,
  { signOff, atExit }: SignOffSteps,
  clock: Clock,
): SignOff {
  let signingOff = Promise.resolve()
  let begun: { readonly atMs: number; readonly delay: SignalDelay } | undefined
  const onSignal = (signal: Signal) => {
    if (begun) {
      if (clock.monotonicMs() - begun.atMs >= ECHO_MS) void end(begun.delay)
      return
    }
    const delay = new SignalDelay(process)
    begun = { atMs: clock.monotonicMs(), delay }
    // Some listeners act only if no other listener is left, so this listener must be removed.
    if (hasOwnHandler(process, signal)) stopListening()
    else delay.signal = signal
    signingOff = signOffAndEnd(delay)
  }
  Object.assign(onSignal, { [SIGNS_OFF]: true })
  const signOffAndEnd = async (delay: SignalDelay) => {
    process.on('exit', atExit)
    try {
      await signOff()
    } finally {
      await end(delay)
    }
  }
  const stopListening = () => {
    for (const signal of SIGNALS) process.off(signal, onSignal)
  }
  const end = async (delay: SignalDelay) => {
    stopListening()
    process.off('exit', atExit)
    if (delay.release()) await pause(clock, DELIVERY_MS)
  }
  // Run before other listeners, because a `once` listener is removed before it is called.
  for (const signal of SIGNALS) process.prependListener(signal, onSignal)
  return {
    [Symbol.dispose]: () => {
      if (!begun) stopListening()
    },
    settled: () => signingOff,
  }
}

/**
 * Whether the program has its own listener for the signal. The listeners of `signal-exit` do not
 * count: they release lock files and kill child processes, which must not happen before the work
 * has stopped. Versions 3 and 4 of `signal-exit` publish their listener counts for each other.
 */
function hasOwnHandler(process: SignalledProcess, signal: Signal): boolean {
  const ofSignalExit =
    countOf(Reflect.get(process, '__signal_exit_emitter__')) +
    countOf(Reflect.get(globalThis, Symbol.for('signal-exit emitter')))
  const others = process.listeners(signal).filter((listener) => !(SIGNS_OFF in listener))
  return others.length > ofSignalExit
}

function countOf(emitter: unknown): number {
  return (emitter as { readonly count?: number } | undefined)?.count ?? 0
}

/** Holds back a SIGTERM or SIGINT that the process sends to itself, by wrapping `process.kill`. */
class SignalDelay {
  /** The signal that `release` sends. */
  signal: Signal | undefined
  readonly #process: SignalledProcess
  readonly #unwrap: () => void
  #isReleased = false

  constructor(process: SignalledProcess) {
    const { kill } = process
    const wrapper: SignalledProcess['kill'] = (pid, sent = 'SIGTERM') => {
      const signal = SIGNALS.find((each) => each === sent)
      if (this.#isReleased || pid !== process.pid || !signal) return kill.call(process, pid, sent)
      this.signal = signal
      return true
    }
    process.kill = wrapper
    this.#process = process
    this.#unwrap = () => {
      // Another registry may have wrapped the wrapper.
      if (process.kill === wrapper) process.kill = kill
    }
  }

  /** Returns whether it has sent a signal. Safe to repeat. */
  release(): boolean {
    if (this.#isReleased) return false
    this.#isReleased = true
    this.#unwrap()
    return this.signal !== undefined && this.#process.kill(this.#process.pid, this.signal)
  }
}
