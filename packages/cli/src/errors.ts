/**
 * Maps an error to the exit code and the message of the command.
 *
 * @module
 */

import { pause, systemClock, withoutSuppression } from '@rollcall/runtime'
import { StackMapper } from '@rollcall/runtime/stack-mapper'
import { CommanderError } from 'commander'
import {
  capitalized,
  hasCode,
  isRegistryError,
  RegistryError,
  unlessCode,
  withShownNames,
  type ErrorCode,
} from '@rollcall/protocol'
import { inCommandTerms } from './command-terms.ts'
import { jsonLine } from './io/output.ts'

export const EXIT = { done: 0, failed: 1, wrongUsage: 2, notFound: 3 } as const

const ASK_AGAIN_MS = 250

/** Commander throws for `--help` and `--version` too; both exit with 0. */
export function exitCodeOf(error: unknown): number {
  const cause = rootOf(error)
  if (cause instanceof CommanderError) return cause.exitCode === 0 ? EXIT.done : EXIT.wrongUsage
  if (!isRegistryError(cause)) return EXIT.failed
  if (cause.code === 'invalid_argument') return EXIT.wrongUsage
  return cause.code.endsWith('_not_found') ? EXIT.notFound : EXIT.failed
}

/**
 * Formats an error as a sentence, or as one line of JSON with `type`, `code`, `detail` and
 * `details`. Returns undefined if the "error" is help or a version that has been printed.
 */
export function errorText(error: unknown, { json }: { json: boolean }): string | undefined {
  const cause = rootOf(error)
  if (cause instanceof CommanderError && isShown(cause)) return undefined
  const { code, detail, details = {} } = problemOf(cause)
  if (json) return jsonLine({ type: `urn:rollcall:error:${code}`, code, detail, details })
  return withShownNames(detail)
}

interface ShownProblem {
  readonly code: string
  readonly detail: string
  readonly details?: object
}

function problemOf(error: unknown): ShownProblem {
  if (error instanceof CommanderError) {
    return { code: 'invalid_argument', detail: usageSentence(error) }
  }
  if (isRegistryError(error)) {
    return { code: error.code, detail: inCommandTerms(error.message), details: error.details }
  }
  return { code: 'internal', detail: bugText(error) }
}

/** Actors that run together reject with an AggregateError; its first error is the cause. */
function rootOf(error: unknown): unknown {
  if (!(error instanceof AggregateError)) return error
  const errors: readonly unknown[] = error.errors
  return errors.length === 0 ? error : rootOf(errors[0])
}

function isShown({ code }: CommanderError): boolean {
  return ['commander.help', 'commander.helpDisplayed', 'commander.version'].includes(code)
}

/** Reformats Commander's "error: unknown command 'x'\n(Did you mean y?)". */
function usageSentence({ message }: CommanderError): string {
  const text = message.replace(/^error: /, '').replace(/\n\((Did you mean .*\?)\)$/, '. $1')
  const sentence = capitalized(text)
  return /[.?]$/.test(sentence) ? sentence : `${sentence}.`
}

/** A system error explains itself; only a bug needs its stack. */
function bugText(failure: unknown): string {
  const error = withoutSuppression(failure)
  if (!(error instanceof Error))
    return `This is a bug in rollcall. It threw a value that is not an error: ${String(error)}`
  if ('syscall' in error) return error.message
  return `This is a bug in rollcall. ${new StackMapper().map(error).stack ?? error.message}`
}

export function keyNotFound(key: string): RegistryError {
  return new RegistryError('key_not_found', `There is no key "${key}".`, { details: { key } })
}

/**
 * Returns an error handler that replaces `route_not_found`, which means that the node runs an older
 * release, with this code and message.
 */
export function ifOlder(code: ErrorCode, message: string): (error: unknown) => never {
  return (cause) => {
    throw hasCode(cause, 'route_not_found') ? new RegistryError(code, message, { cause }) : cause
  }
}

/** Runs `work`, and throws `interrupted` instead of its error if the signal has aborted. */
export async function unlessInterrupted<Result>(
  signal: AbortSignal,
  interrupted: RegistryError,
  work: () => Promise<Result>,
): Promise<Result> {
  try {
    return await work()
  } catch (error) {
    throw signal.aborted ? interrupted : error
  }
}

/**
 * Resolves to undefined if the registry refuses or fails a read. Use it for hints and progress,
 * which must not make the command fail: an earlier release may lack the route, and the command's
 * main request reports any other fault more accurately.
 */
export async function ifAnswered<T>(read: Promise<T>): Promise<T | undefined> {
  return await unlessCode('any', () => read)
}

/**
 * Retries `ask` while it fails with a transient error. Throws the last error at `untilMs`, a time
 * on the monotonic clock.
 */
export async function patientlyUntil<Result>(
  untilMs: number,
  ask: () => Promise<Result>,
): Promise<Result> {
  const { mayPass } = await import('@rollcall/client')
  for (;;) {
    try {
      return await ask()
    } catch (error) {
      const leftMs = untilMs - systemClock.monotonicMs()
      if (leftMs <= 0 || !mayPass(error)) throw error
      await pause(systemClock, Math.min(ASK_AGAIN_MS, leftMs))
    }
  }
}
