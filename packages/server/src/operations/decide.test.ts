import { expect, test } from 'vitest'
import { CALLERS } from '../security/index.ts'
import { demand } from './decide.ts'
import { callerWith, needOf, type Right } from './testing/set-up.ts'

function refusalOf(...args: Parameters<typeof demand>): unknown {
  try {
    demand(...args)
  } catch (error) {
    return error
  }
  return undefined
}

test('a caller without credentials is asked for a token', () => {
  expect(refusalOf(CALLERS.anonymous, needOf('read keys a'))).toMatchObject({
    code: 'unauthenticated',
    message:
      'The principal "anonymous" may not read the key "a"; send the header "Authorization: Bearer <token>".',
    details: { principal: 'anonymous', area: 'keys', may: 'read', name: 'a' },
  })
})

test('the details of a refusal have an env and a scope only if its need has them', () => {
  const detailsOf = (right: Right) =>
    Object.keys((refusalOf(callerWith(), needOf(right)) as { details: object }).details).join()
  expect(detailsOf('read keys a')).toBe('principal,area,may,name')
  expect(detailsOf('read services all in test')).toBe('principal,area,may,name,env,below')
})

const askFor = (area: string) =>
  `ask an operator for a rule with "area: ${area}" and "may: write" in the access file`

test.for<readonly [Right, readonly Right[], string]>([
  ['write services web', [], askFor('services')],
  ['write services web', ['read services we'], askFor('services')],
  ['write services all', ['write services', 'read services web'], askFor('services')],
  ['write namespaces caf\u00E9', ['read namespaces cafe\u0301'], askFor('namespaces')],
  [
    'write services WEB',
    ['write services', 'read services web'],
    'the rule for "web" also holds for this spelling, so give the service another name',
  ],
])('the refusal of "%s" with %j gives advice that helps', ([need, rights, advice]) => {
  expect(refusalOf(callerWith(...rights), needOf(need))).toMatchObject({
    code: 'forbidden',
    message: expect.stringMatching(
      new RegExp(`^The principal "team" may not write .*; ${advice}\\.$`),
    ),
  })
})
