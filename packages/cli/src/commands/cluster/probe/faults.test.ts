import { RegistryError, type ErrorCode } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { faultOf, isProbed, type FaultKind } from './faults.ts'

function unanswered(cause?: Error): RegistryError {
  return new RegistryError('unavailable', 'No.', { details: { server: 'n1' }, cause })
}

test.each([
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'certificate'],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', 'certificate'],
  ['SELF_SIGNED_CERT_IN_CHAIN', 'certificate'],
  ['CERT_HAS_EXPIRED', 'certificate'],
  ['ERR_TLS_CERT_ALTNAME_INVALID', 'answer'],
  ['ECONNREFUSED', 'answer'],
])('a connection that ends with %s is a fault of the %s', (code, kind) => {
  const error = unanswered(Object.assign(new Error('No.'), { code }))
  expect(faultOf(error, 'answer')).toEqual({ kind, reason: code })
})

test('a request without an answer is a fault of its step, also below the error of a retry', () => {
  const retried = new RegistryError('internal', 'No.', { cause: unanswered() })
  expect(faultOf(retried, 'large')).toEqual({ kind: 'large', reason: 'timed out' })
  expect(faultOf(unanswered(new Error('No.')), 'write').reason).toBe('the connection failed')
})

test.each([
  [413, 'large'],
  [502, 'proxy'],
])('the bare status %i is a fault of the kind "%s"', (status, kind) => {
  const error = new RegistryError('unavailable', 'No.', { details: { status, server: 'n1' } })
  expect(faultOf(error, 'register')).toEqual({ kind, reason: `HTTP ${status}` })
})

test('a response that the client cannot read comes from a proxy', () => {
  expect(faultOf(new RegistryError('internal', 'No.'), 'write')).toEqual({
    kind: 'proxy',
    reason: 'an unexpected response',
  })
})

test.each<[ErrorCode, FaultKind, FaultKind]>([
  ['forbidden', 'write', 'rights'],
  ['unauthenticated', 'write', 'rights'],
  ['rate_limited', 'write', 'limited'],
  ['not_ready', 'write', 'unready'],
  ['shutting_down', 'write', 'unready'],
  ['limit_exceeded', 'register', 'full'],
  ['engine_full', 'large', 'full'],
  ['lease_not_found', 'large', 'separate'],
  ['quorum_lost', 'large', 'write'],
  ['invalid_argument', 'register', 'register'],
])('the refusal %s in the step "%s" is a fault of the kind "%s"', (code, step, kind) => {
  expect(faultOf(new RegistryError(code, 'No.'), step)).toEqual({ kind, reason: code })
})

test.each<[FaultKind, boolean]>([
  ['rights', false],
  ['limited', false],
  ['unready', false],
  ['unfinished', false],
  ['stale', true],
  ['port_unknown', true],
])('after a fault of the kind "%s", its address counts as probed: %s', (kind, expected) => {
  const [n1, n2] = [
    { label: 'n1', node: 'n1' },
    { label: 'n2', node: 'n2' },
  ]
  const faults = [{ kind, at: n1, reason: '' }, { kind: 'dns', at: n1, reason: '' } as const]
  expect([isProbed(n1, faults), isProbed(n2, faults)]).toEqual([expected, true])
})
