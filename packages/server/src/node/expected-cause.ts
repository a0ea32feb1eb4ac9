import { RegistryError } from '@rollcall/protocol'
import { causesOf, isSystemError } from '@rollcall/runtime'

/** Returns the first cause of a node's failure, or undefined if any of its causes is a bug. */
export function expectedCauseOf(failure: unknown): Error | undefined {
  const causes = causesOf(failure)
  return causes.every(isExpected) ? causes[0] : undefined
}

function isExpected(error: unknown): error is Error {
  return error instanceof RegistryError || isSystemError(error)
}
