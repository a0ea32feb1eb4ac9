import type { Area } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { CALLERS } from '../security/index.ts'
import type { Cost } from './costs.ts'
import { decide, demand } from './decide.ts'
import { area, checkedLater } from './rows.ts'
import { callerWith, needOf, setUpNode, type Right } from './testing/set-up.ts'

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

const askFor = (name: Area) =>
  `ask an operator for a rule with "area: ${name}" and "may: write" in the access file`

test.for<readonly [Right, readonly Right[], string]>([
  ['write services web', [], askFor('services')],
  ['write services web', ['read services we'], askFor('services')],
  ['write services all', ['write services', 'read services web'], askFor('services')],
  ['write namespaces caf\u00E9', ['read namespaces cafe\u0301'], askFor('namespaces')],
  [
    'write services WEB',
    ['write services', 'read services web'],
    'the rule for "web" also applies to this spelling, so give the service another name',
  ],
])('the refusal of "%s" with %j gives advice that helps', ([need, rights, advice]) => {
  expect(refusalOf(callerWith(...rights), needOf(need))).toMatchObject({
    code: 'forbidden',
    message: expect.stringMatching(
      new RegExp(`^The principal "team" may not write .*; ${advice}\\.$`),
    ),
  })
})

/** Each list has the bytes that the keys of one branch gain or lose. */
const ofKeys = (...branches: number[][]): Cost => ({
  writes: 1,
  keyBytes: branches.map((all) => new Map(all.map((bytes, at) => [`key${at}`, bytes]))),
})

test.for<readonly [Area, string, Cost, string | undefined]>([
  ['services', 'a write', { writes: 1 }, 'instances'],
  ['coordination', 'a write', { writes: 1 }, 'leases'],
  ['namespaces', 'a write', { writes: 1 }, 'data'],
  ['namespaces', 'an instance', { writes: 0, instances: 1 }, 'instances'],
  ['namespaces', 'no write', { writes: 0 }, undefined],
  ['keys', 'more bytes', ofKeys([5, -4]), 'data'],
  ['keys', 'as many bytes', ofKeys([5, -5]), undefined],
  ['keys', 'fewer bytes', ofKeys([-5]), undefined],
  ['keys', 'more bytes in one branch', ofKeys([-5], [1]), 'data'],
])(
  'by default, a call in %s that costs %s needs its kind of memory',
  async ([name, , cost, memory]) => {
    await using t = await setUpNode()
    const row = area(name).writes<readonly unknown[], unknown>(checkedLater, { cost: () => cost })
    const call = { planes: t.planes, caller: callerWith(), operation: 'op', accounts: [] }
    expect(decide({ ...call, row, method: () => 'made' }, [])).toBe('made')
    expect(t.charged()).toStrictEqual(memory ? { memory } : {})
  },
)
