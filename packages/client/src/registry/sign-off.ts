/**
 * Signs off when the process is asked to end.
 *
 * @module
 */

import type { EventEmitter } from 'node:events'

const SIGNALS = ['SIGTERM', 'SIGINT'] as const
/** Marks the listeners of this module, also those of another copy of the package. */
const SIGNS_OFF = Symbol.for('rollcall.signsOff')

/** The part of `process` that is used. */
export interface SignalledProcess extends EventEmitter {
  readonly pid: number
  kill(pid: number, signal: NodeJS.Signals): boolean
}

export interface SignOff extends Disposable {
  /** Resolves at once, or after the sign-off that a signal has begun. */
  settled(): Promise<void>
}

/**
 * Calls `signOff` at the first signal. A listener keeps Node.js from ending the process, so the
 * signal is sent again afterwards, unless the program has listeners of its own. A program may have
 * several registries; the process then ends after the last of them has signed off.
 */
export function signOffAtSignals(process: SignalledProcess, signOff: () => Promise<void>): SignOff {
  let signingOff = Promise.resolve()
  const onSignal = (signal: NodeJS.Signals) => {
    const endsItself = process.listeners(signal).some((listener) => !(SIGNS_OFF in listener))
    signingOff = signOff().finally(() => {
      release()
      if (!endsItself) process.kill(process.pid, signal)
    })
  }
  Object.assign(onSignal, { [SIGNS_OFF]: true })
  const release = () => {
    for (const signal of SIGNALS) process.off(signal, onSignal)
  }
  // First, because a listener that was added with `once` is removed before it is called.
  for (const signal of SIGNALS) process.prependListener(signal, onSignal)
  return { [Symbol.dispose]: release, settled: () => signingOff }
}
