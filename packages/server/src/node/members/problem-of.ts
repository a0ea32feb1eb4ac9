import { RegistryError } from '@rollcall/protocol'
import { isSystemError } from '@rollcall/runtime'
import { EtcdFailure } from '../../engines/etcd/index.ts'

/** Returns the message of a failure that a later attempt may overcome. Throws errors that are bugs. */
export function problemOf(error: unknown): string {
  const isExpected =
    error instanceof RegistryError || error instanceof EtcdFailure || isSystemError(error)
  if (isExpected) return error.message
  throw error
}
