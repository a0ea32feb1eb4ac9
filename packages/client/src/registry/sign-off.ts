/**
 * Signs off when the process is asked to end, and lets it end as it would without the SDK.
 *
 * The other listeners of the signal decide how the process ends:
 *
 * - There are none, or only those of `signal-exit`. The signal is sent again after the sign-off.
 * - They close their servers, and the process ends when nothing is left to do.
 * - They send the signal again, as NestJS does. It is held back until the sign-off is complete.
 * - They call `process.exit()`, as Next.js does. That cannot wait, so `atExit` does the most urgent.
 *
 * @module
 */

import type { EventEmitter } from 'node:events'
import { pause, type Clock } from '@rollcall/runtime'

const SIGNALS = ['SIGTERM', 'SIGINT'] as const
/** Marks the listeners of this module, also those of another copy of the package. */
const SIGNS_OFF = Symbol.for('rollcall.signsOff')
/** One Ctrl-C may arrive twice: from the terminal, and from a parent such as npm. */
const ECHO_MS = 1_000
/** A listener receives a signal only while something keeps the process running. */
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
  /** Resolves at once, or after the sign-off that a signal has begun. */
  settled(): Promise<void>
}

/**
 * Calls `signOff` at the first signal; a later one ends the process at once. A program may have
 * several registries. The process then ends after the last of them has signed off.
 */
export function signOffAtSignals(
  process: SignalledProcess,
  { signOff, atExit }: SignOffSteps,
  clock: Clock,
): SignOff {
  let signingOff = Promise.resolve()
  let begun: { readonly atMs: number; readonly hold: SignalHold } | undefined
  const onSignal = (signal: Signal) => {
    if (begun) {
      if (clock.monotonicMs() - begun.atMs >= ECHO_MS) void end(begun.hold)
      return
    }
    const hold = new SignalHold(process)
    begun = { atMs: clock.monotonicMs(), hold }
    // Some listeners act only if they are the last ones, so they must not see this one.
    if (hasOwnHandler(process, signal)) stopListening()
    else hold.signal = signal
    signingOff = signOffAndEnd(hold)
  }
  Object.assign(onSignal, { [SIGNS_OFF]: true })
  const signOffAndEnd = async (hold: SignalHold) => {
    process.on('exit', atExit)
    try {
      await signOff()
    } finally {
      await end(hold)
    }
  }
  const stopListening = () => {
    for (const signal of SIGNALS) process.off(signal, onSignal)
  }
  const end = async (hold: SignalHold) => {
    stopListening()
    process.off('exit', atExit)
    if (hold.release()) await pause(clock, DELIVERY_MS)
  }
  // First, because a listener that was added with `once` is removed before it is called.
  for (const signal of SIGNALS) process.prependListener(signal, onSignal)
  return {
    [Symbol.dispose]: () => {
      if (!begun) stopListening()
    },
    settled: () => signingOff,
  }
}

/**
 * The listeners of `signal-exit` do not count. They release lock files and kill children, which must
 * not happen before the work has ended. Its versions 3 and 4 publish their numbers for each other.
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
class SignalHold {
  /** Sent at the release. */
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
