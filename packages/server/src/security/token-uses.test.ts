import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { accessText, ChangingAccess } from '../testing/security/access.ts'
import { hashToken } from './file/access-list.ts'
import { TokenUses } from './token-uses.ts'

const PAY = hashToken('pay')
/** The start of a minute. */
const START_MS = 600_000

function setUp() {
  const clock = new FakeClock(START_MS)
  const file = new ChangingAccess(accessText({ pay: [], shop: [] }))
  const uses = new TokenUses({ node: 'n1', file, clock })
  return { clock, file, uses, pay: () => uses.notes.get(PAY) }
}

test('notes the last use and the last refusal of a token apart', () => {
  const { clock, uses, pay } = setUp()
  uses.note(PAY, 'use', '10.0.0.1')
  uses.note(PAY, 'refusal', undefined)
  clock.advanceNow(1)
  uses.note(PAY, 'use', '10.0.0.2')
  uses.note(PAY, 'use', '10.0.0.3')
  expect(pay()).toStrictEqual({
    hash: PAY,
    sinceMs: START_MS,
    use: { at: START_MS + 1, node: 'n1', address: '10.0.0.2' },
    refusal: { at: START_MS, node: 'n1' },
  })
})

test('only the first use in a minute is stored and sent to other nodes', () => {
  const { clock, uses } = setUp()
  const useAfter = (ms: number) => {
    const { version } = uses
    clock.advanceNow(ms)
    uses.note(PAY, 'use', undefined)
    return [uses.version - version, uses.takeNews().map(({ hash }) => hash)]
  }
  expect([0, 59_999, 1].map(useAfter)).toEqual([
    [1, [PAY]],
    [0, []],
    [1, [PAY]],
  ])
})

test('a token is in use until its last open request ends', () => {
  const { clock, uses, pay } = setUp()
  const lastUseAfterASecond = () => {
    clock.advanceNow(1_000)
    uses.noteOpen()
    return [(pay()?.use?.at ?? 0) - START_MS, pay()?.use?.address]
  }
  const [first, second] = [uses.beginUse(PAY, '10.0.0.1'), uses.beginUse(PAY, '10.0.0.2')]
  expect(lastUseAfterASecond()).toEqual([1_000, '10.0.0.2'])
  second()
  expect(lastUseAfterASecond()).toEqual([2_000, '10.0.0.2'])
  clock.advanceNow(500)
  first()
  expect(lastUseAfterASecond()).toEqual([2_500, '10.0.0.1'])
})

test.each([
  [-1, 'n1'],
  [0, 'n1'],
  [1, 'n2'],
])('after a note of n2 that is %d ms later, the last use is on %s', (laterMs, node) => {
  const { uses, pay } = setUp()
  uses.note(PAY, 'use', undefined)
  uses.note(PAY, 'refusal', undefined)
  const sighting = { at: START_MS + laterMs, node: 'n2' }
  uses.merge({ hash: PAY, sinceMs: 0, use: sighting, refusal: sighting })
  expect(pay()).toMatchObject({ sinceMs: START_MS, use: { node }, refusal: { node } })
})

test('stores the news of another node, and does not send it on', () => {
  const { uses } = setUp()
  const { version } = uses
  uses.merge({ hash: PAY, sinceMs: 0, use: { at: 5, node: 'n2' } })
  expect([uses.version - version, uses.takeNews()]).toEqual([1, []])
})

test('continues a stored note from its earlier start', () => {
  const { uses, pay } = setUp()
  const stored = { hash: PAY, sinceMs: 7, use: { at: 9, node: 'n1' } }
  uses.restore(stored)
  uses.restore({ hash: PAY, sinceMs: 8 })
  expect(pay()).toEqual(stored)
})

test('keeps notes only for the tokens of the current file', () => {
  const { clock, file, uses } = setUp()
  const { version } = uses
  clock.advanceNow(5)
  file.write(accessText({ shop: [], web: [] }))
  const gone = { hash: PAY, sinceMs: 0, use: { at: 9, node: 'n2' } }
  uses.note(PAY, 'use', undefined)
  uses.merge(gone)
  uses.restore(gone)
  expect([...uses.notes.values()]).toEqual([
    { hash: hashToken('shop'), sinceMs: START_MS },
    { hash: hashToken('web'), sinceMs: START_MS + 5 },
  ])
  expect(uses.version).toBe(version + 1)
})

test('a node without an access file has no notes', () => {
  const uses = new TokenUses({ node: 'n1', file: undefined, clock: new FakeClock() })
  uses.note(PAY, 'use', undefined)
  expect([uses.notes.size, uses.version]).toEqual([0, 0])
})

test('remembers the last 10,000 tokens that were removed, until they return', () => {
  const { file, uses } = setUp()
  uses.noteEarlier(PAY)
  expect([...uses.removed]).toEqual([])
  file.write(accessText({ shop: [] }))
  expect([...uses.removed]).toEqual([PAY])
  file.write(accessText({ pay: [] }))
  expect([...uses.removed]).toEqual([hashToken('shop')])
  for (let n = 0; n < 10_000; n += 1) uses.noteEarlier(`${n}`)
  expect([uses.removed.size, [...uses.removed][0]]).toEqual([10_000, '0'])
})
