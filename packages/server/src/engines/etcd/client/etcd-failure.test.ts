import { status as STATUS, type ServiceError } from '@grpc/grpc-js'
import { expect, test } from 'vitest'
import { failureOf } from './etcd-failure.ts'

test.each([
  [STATUS.UNAVAILABLE, 'etcdserver: no leader', 'no_answer', 'unavailable'],
  [STATUS.UNAVAILABLE, 'etcdserver: request timed out', 'no_answer', 'unavailable'],
  [STATUS.DEADLINE_EXCEEDED, 'Deadline exceeded', 'no_answer', 'unavailable'],
  [STATUS.RESOURCE_EXHAUSTED, 'etcdserver: mvcc: database space exceeded', 'full', 'engine_full'],
  [STATUS.RESOURCE_EXHAUSTED, 'etcdserver: too many requests', 'busy', 'unavailable'],
  [STATUS.RESOURCE_EXHAUSTED, 'Bandwidth exhausted or memory', 'no_answer', 'unavailable'],
  [STATUS.RESOURCE_EXHAUSTED, 'received message larger than max', 'too_large', 'limit_exceeded'],
  [STATUS.INVALID_ARGUMENT, 'etcdserver: request is too large', 'too_large', 'limit_exceeded'],
  [STATUS.INVALID_ARGUMENT, 'too many operations in txn request', 'too_large', 'limit_exceeded'],
  [STATUS.INVALID_ARGUMENT, 'revision of auth store is old', 'token_refused', 'unavailable'],
  [STATUS.INVALID_ARGUMENT, 'authentication failed, invalid user', 'denied', 'unavailable'],
  [STATUS.INVALID_ARGUMENT, 'user name is empty', 'token_refused', 'unavailable'],
  [STATUS.INVALID_ARGUMENT, 'duplicate key given in txn request', 'rejected', 'unavailable'],
  [STATUS.NOT_FOUND, 'etcdserver: requested lease not found', 'lease_missing', 'lease_not_found'],
  [
    STATUS.FAILED_PRECONDITION,
    'etcdserver: lease already exists',
    'lease_exists',
    'already_exists',
  ],
  [STATUS.FAILED_PRECONDITION, 'authentication is not enabled', 'auth_disabled', 'unavailable'],
  [STATUS.OUT_OF_RANGE, 'required revision has been compacted', 'compacted', 'compacted'],
  [STATUS.OUT_OF_RANGE, 'required revision is a future revision', 'rejected', 'unavailable'],
  [STATUS.UNAUTHENTICATED, 'etcdserver: invalid auth token', 'token_refused', 'unavailable'],
  [STATUS.PERMISSION_DENIED, 'etcdserver: permission denied', 'denied', 'unavailable'],
  [STATUS.PERMISSION_DENIED, 'a proxy rejects the call', 'denied', 'unavailable'],
  [STATUS.UNIMPLEMENTED, 'unknown service', 'rejected', 'unavailable'],
  [STATUS.UNKNOWN, 'etcdserver: too many requests', 'busy', 'unavailable'],
  // The same error in 3.5 and in 3.6.
  [STATUS.UNAVAILABLE, 'etcdserver: rpc not supported for learner', 'rejected', 'unavailable'],
  [STATUS.FAILED_PRECONDITION, 'rpc not supported for learner', 'rejected', 'unavailable'],
  [STATUS.UNAVAILABLE, 'etcdserver: not capable', 'rejected', 'unavailable'],
  [STATUS.FAILED_PRECONDITION, 'etcdserver: not capable', 'rejected', 'unavailable'],
  [99, 'a status of later releases', 'no_answer', 'unavailable'],
] as const)('status %i, "%s" is %s', (...row) => {
  const [code, details, kind, refusal] = row
  const failure = failureOf({ code, details, message: details } as ServiceError)
  expect(failure.kind).toBe(kind)
  expect(failure.refusal().code).toBe(refusal)
})

test.each([...Object.values(STATUS).filter((code) => typeof code === 'number'), 99])(
  'status %i with an unknown text makes the catalog unavailable, and is named',
  (code) => {
    const refusal = failureOf({
      code,
      details: 'a new text',
      message: '',
    } as ServiceError).refusal()
    expect(refusal.code).toBe('unavailable')
    expect(refusal.message).toContain(`${STATUS[code] ?? code}: a new text`)
  },
)
