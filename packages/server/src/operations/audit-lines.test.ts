import { RegistryError } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { Audit, CALLERS, type AuditEvent, type AuditSubject } from '../security/index.ts'
import { recorded } from './audit-lines.ts'

const A = { name: 'a', env: 'test', id: '1' }
const B = { name: 'b', env: 'test', id: '2' }
const NEEDS = { needs: 'services:write' }

/** Returns the subjects and results of the lines of a call that ends with this error, or succeeds. */
async function linesAfter(thrown: Error | undefined, subjects?: readonly AuditSubject[]) {
  const lines: AuditEvent[] = []
  const log = { write: (line: AuditEvent) => lines.push(line), search: () => Promise.resolve([]) }
  const audit = new Audit({ log, refusals: { inc() {} }, hasPrincipals: true })
  const call = {
    audit,
    caller: CALLERS.root,
    operation: 'op',
    linesOf: subjects && (() => subjects),
  }
  const promise = thrown ? Promise.reject(thrown) : Promise.resolve()
  expect(recorded(call, [], () => promise)).toBe(promise)
  await promise.catch(() => {})
  return lines.map(({ name, env, id, needs, result }) => ({ name, env, id, needs, result }))
}

const failure = (code: RegistryError['code'], details = {}) =>
  new RegistryError(code, 'No.', { details })
const refusal = (name: string, more = {}) =>
  failure('forbidden', { area: 'services', may: 'write', name, ...more })

test.for([
  ['ok', undefined, [A, B]],
  ['outcome_unknown', failure('outcome_unknown'), [A, B]],
  ['internal', new Error('a bug'), [A, B]],
  ['revision_conflict', failure('revision_conflict'), [A]],
] as const)(
  'a call that ends with %s has a line for each subject only if it may have changed them',
  async ([result, error, subjects]) => {
    expect(await linesAfter(error, [A, B])).toEqual(subjects.map((one) => ({ ...one, result })))
  },
)

test.for([
  ['the subject whose right is missing', refusal('b'), { ...B, ...NEEDS }],
  [
    'the env in which it is missing',
    refusal('b', { env: 'prod' }),
    { ...B, env: 'prod', ...NEEDS },
  ],
  ['a name that is no subject', refusal('c'), { name: 'c', ...NEEDS }],
  ['the first subject, if a right for all names is missing', refusal(''), { ...A, ...NEEDS }],
  ['the first subject, if a plane has refused', failure('forbidden'), A],
] as const)('the one line of a refusal has %s', async ([, error, line]) => {
  expect(await linesAfter(error, [A, B])).toEqual([{ ...line, result: 'forbidden' }])
})

test('a read has a line only if it is refused', async () => {
  expect(await linesAfter(undefined)).toEqual([])
  expect(await linesAfter(failure('key_not_found'))).toEqual([])
  expect(await linesAfter(failure('forbidden'))).toEqual([{ result: 'forbidden' }])
})
