import { RegistryError, type AuditLine, type ErrorCode } from '@rollcall/protocol'
import { expect, test, vi } from 'vitest'
import { attributionOf, Audit, isChange, unlessRefused, type AuditWriter } from './audit.ts'
import { CALLERS } from './caller.ts'

const ATTEMPT = { principal: 'pay', by: 'token', operation: 'kv.put', name: 'a' }

function setUp() {
  const log = { write: vi.fn<AuditWriter['write']>(), search: vi.fn<AuditWriter['search']>() }
  const [refusals, onRefusedWrite] = [{ inc: vi.fn<() => void>() }, vi.fn<() => void>()]
  const audit = new Audit({ log, refusals, onRefusedWrite, hasPrincipals: true })
  return { audit, log, refusals, onRefusedWrite }
}

function failure(code: ErrorCode, may = 'write'): RegistryError {
  return new RegistryError(code, 'It has failed.', { details: { may } })
}

test.each([
  [{}, {}],
  [{ tokenName: 'ci', tokenHash: 'sha256:00' }, { token: 'ci' }],
  [{ subject: { id: 'u@idp', user: 'ann', signature: 's' } }, { subject: 'u@idp', user: 'ann' }],
])('the line of a caller with %j has %j, and never the hash of its token', (more, fields) => {
  expect(attributionOf({ ...CALLERS.root, address: '10.0.0.1', ...more })).toStrictEqual({
    principal: 'root',
    by: 'token',
    address: '10.0.0.1',
    ...fields,
  })
})

test('a write counts as a change unless it has certainly failed', () => {
  const results = ['ok', 'outcome_unknown', 'internal', 'forbidden', 'key_not_found', 'unavailable']
  expect(results.filter(isChange)).toEqual(['ok', 'outcome_unknown', 'internal'])
})

test('a read without the right has no result, and other failures pass', () => {
  const failWith = (error: Error) => () =>
    unlessRefused(() => {
      throw error
    })
  expect(unlessRefused(() => 7)).toBe(7)
  expect(failWith(failure('forbidden'))()).toBeUndefined()
  expect(failWith(failure('key_not_found'))).toThrow('It has failed.')
  expect(failWith(Object.assign(new Error('A bug.'), { code: 'forbidden' }))).toThrow('A bug.')
})

test('counts and records a refusal once, however many layers report it', () => {
  const { audit, log, refusals } = setUp()
  const error = failure('forbidden')
  audit.refused(error, ATTEMPT)
  audit.refused(error, { ...ATTEMPT, operation: 'PUT /kv' })
  expect(log.write.mock.calls).toEqual([[{ ...ATTEMPT, result: 'forbidden' }]])
  expect(refusals.inc).toHaveBeenCalledOnce()
})

test.each([
  ['forbidden', 'write', true],
  ['forbidden', 'read', false],
  ['unauthenticated', 'write', false],
] as const)('%s for the right to %s is a refused write: %s', (code, may, isReported) => {
  const { audit, onRefusedWrite } = setUp()
  const error = failure(code, may)
  audit.refused(error, ATTEMPT)
  expect(onRefusedWrite.mock.calls).toEqual(isReported ? [[ATTEMPT, error]] : [])
})

test('returns the newest 100 lines that match, the oldest first', async () => {
  const { audit, log } = setUp()
  const lines = ['new', 'old'].map((name) => ({ ...ATTEMPT, name }) as AuditLine)
  log.search.mockResolvedValue(lines.map((line) => ({ line, place: [0, 0, 0, 0] })))
  expect(await audit.recent({ principal: 'pay' })).toEqual(lines.toReversed())
  await audit.recent({ limit: 2 })
  expect(log.search.mock.calls).toEqual([[{ principal: 'pay', limit: 100 }], [{ limit: 2 }]])
})

test('without a log it still counts refusals, and a search says how to get a log', async () => {
  const { audit: withLog, refusals } = setUp()
  const audit = new Audit({ log: undefined, refusals, hasPrincipals: false })
  audit.refused(failure('forbidden'), ATTEMPT)
  expect(refusals.inc).toHaveBeenCalledOnce()
  expect([withLog, audit]).toMatchObject([
    { hasLog: true, hasPrincipals: true },
    { hasLog: false, hasPrincipals: false },
  ])
  await expect(audit.recent({})).rejects.toMatchObject({
    code: 'precondition_failed',
    message: 'This node has no audit log; start it with --access or with --audit-log FILE.',
  })
})
