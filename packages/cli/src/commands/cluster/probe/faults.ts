/**
 * What the probe can observe, and how the error of a request maps to it.
 *
 * @module
 */

import { isRegistryError, type ErrorCode, type RegistryError } from '@rollcall/protocol'
import { fieldOf } from '@rollcall/runtime'

/** A step that has failed. */
export type FailureKind =
  | 'answer'
  | 'certificate'
  | 'proxy'
  | 'write'
  | 'large'
  | 'stale'
  | 'separate'
  | 'full'
  | 'register'
  | 'replication'
  | 'env'
  | 'dns'
  | 'grpc'

/** A step that could not be tried, or whose result says nothing about the cluster. */
export type OmissionKind =
  | 'unreachable'
  | 'untrusted'
  | 'rights'
  | 'limited'
  | 'unready'
  | 'unfinished'
  | 'dns_refused'
  | 'port_unknown'
  | 'port_private'
  | 'port_unforwarded'

export type FaultKind = FailureKind | OmissionKind

/** Where a step ran. */
export interface Place {
  /** The address as messages show it. */
  readonly label: string
  /** Undefined for an address that may lead to any node, such as a load balancer. */
  readonly node: string | undefined
}

export interface Fault {
  readonly kind: FaultKind
  readonly at: Place
  /** A few words without an address, so that equal reasons are shown once. */
  readonly reason: string
  /** Where the data was written that is missing at `at`. */
  readonly from?: Place
}

const KIND_OF_CODE: Readonly<Partial<Record<ErrorCode, FaultKind>>> = {
  forbidden: 'rights',
  unauthenticated: 'rights',
  rate_limited: 'limited',
  not_ready: 'unready',
  shutting_down: 'unready',
  limit_exceeded: 'full',
  engine_full: 'full',
  lease_not_found: 'separate',
}

const OMITTED_STEPS: ReadonlySet<FaultKind> = new Set([
  'rights',
  'limited',
  'unready',
  'unfinished',
])

/**
 * The certificate errors that affect clients at every address of a node. A hostname mismatch is not
 * among them, since it affects only one address.
 */
const UNTRUSTED = /^(?:UNABLE_TO_VERIFY_LEAF_SIGNATURE|CERT_HAS_EXPIRED|\w*SELF_SIGNED_CERT\w*)$/
const CONTENT_TOO_LARGE = 413
export const TIMED_OUT = 'timed out'

/** Whether the probe skipped no write or read at a place, so that the check counts as completed. */
export function isProbed({ label }: Place, faults: readonly Fault[]): boolean {
  return !faults.some(({ kind, at }) => at.label === label && OMITTED_STEPS.has(kind))
}

/**
 * Describes a failed request of a step. It quotes codes and not messages, since the advice in a
 * message is meant for the owner of the data.
 */
export function faultOf(error: RegistryError, step: FaultKind): Pick<Fault, 'kind' | 'reason'> {
  const { code, details, cause } = rootOf(error)
  const { status, server } = details
  if (typeof status === 'number')
    return { kind: status === CONTENT_TOO_LARGE ? 'large' : 'proxy', reason: `HTTP ${status}` }
  if (code === 'internal') return { kind: 'proxy', reason: 'an unexpected response' }
  // The SDK names the server in the errors of requests without a response.
  if (server !== undefined) {
    const reason = cause === undefined ? TIMED_OUT : systemReason(cause)
    return { kind: UNTRUSTED.test(reason) ? 'certificate' : step, reason }
  }
  // A node that refuses a large value has received all of it.
  return { kind: KIND_OF_CODE[code] ?? (step === 'large' ? 'write' : step), reason: code }
}

/** Returns the code of a socket's error, such as `ECONNREFUSED`. */
export function systemReason(error: unknown): string {
  const code = fieldOf(error, 'code')
  return typeof code === 'string' ? code : 'the connection failed'
}

function rootOf(error: RegistryError): RegistryError {
  return isRegistryError(error.cause) ? rootOf(error.cause) : error
}
