/**
 * Helpers for errors, including operating system errors, and for asserting invariants.
 *
 * @module
 */

const ERROR_TAG = /^\[object (Error|DOMException)\]$/

/**
 * Whether a value is an error, even from another realm. Under Jest, the errors that Node.js itself
 * throws come from another realm.
 */
export function isError(value: unknown): value is Error {
  return value instanceof Error || ERROR_TAG.test(Object.prototype.toString.call(value))
}

/** Returns the message of an error, or the text of any other value that was thrown. */
export function messageOf(error: unknown): string {
  return isError(error) ? error.message : String(error)
}

/**
 * Returns the distinct errors inside a failure. Actors that run together reject with all of their
 * errors, and a failed part throws again when it is disposed.
 */
export function causesOf(failure: unknown): unknown[] {
  const inside = (errors: readonly unknown[]): unknown[] => [...new Set(errors.flatMap(causesOf))]
  if (failure instanceof AggregateError) return inside(failure.errors)
  return isSuppression(failure) ? inside([failure.suppressed, failure.error]) : [failure]
}

/**
 * Returns an error that shows what has failed. The message and the stack of a `SuppressedError` only
 * name the disposal.
 */
export function withoutSuppression(failure: unknown): unknown {
  if (!hasSuppression(failure)) return failure
  const causes = causesOf(failure)
  return causes.length === 1 ? causes[0] : new AggregateError(causes, messageOf(causes[0]))
}

function hasSuppression(failure: unknown): boolean {
  return failure instanceof AggregateError
    ? failure.errors.some(hasSuppression)
    : isSuppression(failure)
}

/** Node.js 20 has no class `SuppressedError`. */
function isSuppression(value: unknown): value is { suppressed: unknown; error: unknown } {
  return value instanceof Error && 'suppressed' in value && 'error' in value
}

export function isSystemError(error: unknown): error is NodeJS.ErrnoException {
  return isError(error) && 'syscall' in error
}

/**
 * Resolves to undefined if `acting` fails with a system error that has one of the codes. Without
 * `codes`, any system error counts.
 */
export async function unlessRefused<T>(
  acting: Promise<T>,
  codes?: readonly string[],
): Promise<T | undefined> {
  try {
    return await acting
  } catch (error) {
    if (isSystemError(error) && (codes?.includes(error.code ?? '') ?? true)) return undefined
    throw error
  }
}

/** Resolves to undefined if the file or folder does not exist. */
export function unlessMissing<T>(acting: Promise<T>): Promise<T | undefined> {
  return unlessRefused(acting, ['ENOENT'])
}

/** Returns `fallback` if `act` throws. Use this only to read external data and systems. */
export function tryOr<T>(fallback: T, act: () => T): T {
  try {
    return act()
  } catch {
    return fallback
  }
}

/** Throws if the condition is false, which means a bug and never an expected failure. */
export function invariant(condition: boolean, message: string): asserts condition {
  if (!condition) throw new Error(`Broken invariant: ${message}`)
}
