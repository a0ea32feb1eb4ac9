import { RegistryError } from '@rollcall/protocol'
import { isSystemError } from '@rollcall/runtime'

/** Returns the first cause of a node's failure, or undefined if any of its causes is a bug. */
export function expectedCauseOf(failure: unknown): Error | undefined {
  const causes = causesOf(failure)
  return causes.every(isExpected) ? causes[0] : undefined
}

function causesOf(failure: unknown): unknown[] {
  // Actors that run together reject with all of their errors.
  if (failure instanceof AggregateError) return failure.errors.flatMap(causesOf)
  // A failed part throws again when it is disposed. Node.js 20 has no class `SuppressedError`.
  if (failure instanceof Error && 'suppressed' in failure && 'error' in failure)
    return [failure.suppressed, failure.error].flatMap(causesOf)
  return [failure]
}

function isExpected(error: unknown): error is Error {
  return error instanceof RegistryError || isSystemError(error)
}
