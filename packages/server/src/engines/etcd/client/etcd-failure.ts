/**
 * Classifies etcd failures by what they mean for the caller. Only this file knows the status codes
 * and error texts of etcd's v3 API. Every error from etcd is treated as an expected failure and
 * does not stop the node.
 *
 * @module
 */

import { status as STATUS, type ServiceError } from '@grpc/grpc-js'
import { RegistryError } from '@rollcall/protocol/errors'
import { unavailable } from '../../../catalog/engine/refusals.ts'

export type FailureKind =
  /** No response, or a response that does not say whether the request was executed. */
  | 'no_answer'
  /** etcd rejected the request because too many are waiting. */
  | 'busy'
  /**
   * This member rejects the call: it is a learner, has just started, or gives an unknown reason.
   * Nothing was done, and another member may accept it.
   */
  | 'rejected'
  /**
   * The database has reached its quota. etcd checks this before and after a request, so the request
   * that exceeds the quota is executed and still gets this error.
   */
  | 'full'
  /** Too many bytes or operations for this etcd; nothing was done. */
  | 'too_large'
  | 'lease_missing'
  | 'lease_exists'
  | 'compacted'
  /** The token is unknown, expired or missing. A new one may help. */
  | 'token_refused'
  /** The user, certificate or role has no access. */
  | 'denied'
  /** This etcd has no authentication, so it issues and needs no token. */
  | 'auth_disabled'

const PASSING: ReadonlySet<FailureKind> = new Set(['no_answer', 'busy', 'rejected'])

export class EtcdFailure extends Error {
  override readonly name = 'EtcdFailure'
  readonly kind: FailureKind

  constructor(kind: FailureKind, details: string, options: ErrorOptions = {}) {
    super(details, options)
    this.kind = kind
  }

  /** Whether the failure is transient: a retry on this or another member may succeed. */
  get isPassing(): boolean {
    return PASSING.has(this.kind)
  }

  /**
   * Returns the error to report to the caller when the request is known not to have been executed.
   */
  refusal(): RegistryError {
    return REFUSALS[this.kind](this.message)
  }
}

const REFUSALS: Readonly<Record<FailureKind, (details: string) => RegistryError>> = {
  no_answer: (details) =>
    unavailable(`etcd does not answer (${details}); try again later.`, 'no_answer'),
  busy: () => unavailable('etcd is overloaded; try again later.', 'busy'),
  rejected: (details) =>
    unavailable(`etcd rejected the call (${details}); try again later.`, 'rejected'),
  full: engineFull,
  too_large: (details) => {
    const message = `etcd rejected the request as too large (${details}); set its --max-request-bytes and --max-txn-ops to at least the defaults.`
    return new RegistryError('limit_exceeded', message, { details: { what: 'request of etcd' } })
  },
  lease_missing: () =>
    new RegistryError('lease_not_found', 'etcd has no such lease; grant a new one.'),
  lease_exists: () =>
    new RegistryError(
      'already_exists',
      'etcd already has a lease with that id; choose another id.',
    ),
  compacted: () =>
    new RegistryError('compacted', 'etcd has compacted that revision; read the current state.'),
  token_refused: denied,
  denied,
  auth_disabled: denied,
}

/** Classifies a failed call. */
export function failureOf(error: ServiceError): EtcdFailure {
  const { code } = error
  const details = error.details || error.message
  const kind = kindOf(details) ?? BY_STATUS.get(code) ?? 'no_answer'
  return new EtcdFailure(kind, `${STATUS[code] ?? code}: ${details}`, { cause: error })
}

/** Classifies the reason for which etcd cancelled a watch. */
export function cancellationOf(reason: string): EtcdFailure {
  return new EtcdFailure(kindOf(reason) ?? 'no_answer', reason)
}

/** Returns the error for a request that may have been executed, or may still be. */
export function outcomeUnknown(
  message = 'etcd did not answer, so the request may or may not have been executed; check before you try again.',
): RegistryError {
  return new RegistryError('outcome_unknown', message)
}

/** Converts an `EtcdFailure` to the error for the caller. */
export function asRefusal(error: unknown): unknown {
  return error instanceof EtcdFailure ? error.refusal() : error
}

/** Resolves to undefined if the call rejects with an `EtcdFailure`. */
export async function unlessFailed<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call
  } catch (error) {
    if (error instanceof EtcdFailure) return undefined
    throw error
  }
}

function denied(details: string): RegistryError {
  return unavailable(
    `etcd denied access (${details}); check the configured user and its role.`,
    'denied',
  )
}

export function engineFull(): RegistryError {
  const message =
    'The catalog has reached its quota, and accepts only deletes; delete keys that are no longer needed, or ask an operator to run "rollcall doctor".'
  return new RegistryError('engine_full', message)
}

/** Returns the error for a restore whose content does not fit alongside the current content. */
export function noSpace(
  space: { readonly neededBytes: number; readonly freeBytes: number },
  etcd: 'own' | 'external',
): RegistryError {
  const remedy =
    etcd === 'own'
      ? 'restart the nodes with a greater --etcd-quota-bytes'
      : 'compact etcd, or raise its --quota-backend-bytes'
  const message = `The new content needs more than ${space.neededBytes} bytes in addition to the current content, but the quota of etcd leaves ${space.freeBytes}; ${remedy}.`
  return new RegistryError('engine_full', message, { details: { ...space } })
}

/** Classifies a failure whose message is unknown. These status codes mean that nothing was done. */
const BY_STATUS: ReadonlyMap<number, FailureKind> = new Map([
  [STATUS.INVALID_ARGUMENT, 'rejected'],
  [STATUS.NOT_FOUND, 'rejected'],
  [STATUS.ALREADY_EXISTS, 'rejected'],
  [STATUS.FAILED_PRECONDITION, 'rejected'],
  [STATUS.OUT_OF_RANGE, 'rejected'],
  [STATUS.UNIMPLEMENTED, 'rejected'],
  [STATUS.UNAUTHENTICATED, 'token_refused'],
  [STATUS.PERMISSION_DENIED, 'denied'],
])

/** Classifies by the text first, because the status codes differ between etcd 3.5 and 3.6. */
function kindOf(details: string): FailureKind | undefined {
  return BY_TEXT.find(([text]) => details.includes(text))?.[1]
}

const BY_TEXT: readonly (readonly [string, FailureKind])[] = [
  ['database space exceeded', 'full'],
  ['too many requests', 'busy'],
  ['request is too large', 'too_large'],
  ['too many operations', 'too_large'],
  // gRPC itself rejects the message.
  ['larger than max', 'too_large'],
  ['requested lease not found', 'lease_missing'],
  ['lease already exists', 'lease_exists'],
  ['revision has been compacted', 'compacted'],
  ['invalid auth token', 'token_refused'],
  ['auth store is old', 'token_refused'],
  // The request had no token, because authentication was disabled when the client asked for one.
  ['user name is empty', 'token_refused'],
  ['authentication failed', 'denied'],
  ['permission denied', 'denied'],
  ['authentication is not enabled', 'auth_disabled'],
  ['not supported for learner', 'rejected'],
  ['not capable', 'rejected'],
]
