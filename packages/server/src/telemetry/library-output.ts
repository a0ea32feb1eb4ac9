/**
 * Redirects the output of libraries and of Node.js to the log. That output has several lines, often
 * with a stack trace, and would otherwise appear between the JSON lines of the log.
 *
 * @module
 */

import processConsole from 'node:console'
import { format } from 'node:util'
import type { Logger } from '@rollcall/runtime'
import { StackMapper } from '@rollcall/runtime/stack-mapper'

const EXIT_CODE = 1

/** Redirects the output of the whole process, until the result is disposed. */
export function logLibraryOutput(log: Logger): Disposable {
  const printing = { ...processConsole }
  const ofNode = process.listeners('warning')
  const stacks = new StackMapper()
  const write = (...parts: unknown[]) => {
    log.warn({ reason: stacks.mapText(format(...parts)) }, 'a library reported a problem')
  }
  const onWarning = ({ name, message }: Error) => {
    // The node itself makes this call, in `node/memory.ts`.
    if (name === 'ExperimentalWarning' && message.startsWith('vm.measureMemory')) return
    log.warn({ reason: `${name}: ${message}` }, 'Node.js reported a warning')
  }
  const onUncaught = (err: unknown) => {
    log.error({ err }, 'the process failed; this is a bug')
    process.exit(EXIT_CODE)
  }
  Object.assign(processConsole, { error: write, warn: write })
  // Remove Node's own listener, which prints each warning.
  process.removeAllListeners('warning').on('warning', onWarning)
  process.on('uncaughtException', onUncaught)
  return {
    [Symbol.dispose]() {
      Object.assign(processConsole, printing)
      process.off('warning', onWarning)
      for (const listener of ofNode) process.on('warning', listener)
      process.off('uncaughtException', onUncaught)
    },
  }
}
