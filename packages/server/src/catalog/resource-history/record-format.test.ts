import { seededRandom } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import {
  drawRecordId,
  editsIn,
  encodePart,
  groupsOf,
  HEAD,
  nameToken,
  parseRecordKey,
  recordKey,
  summaryOf,
  timeOf,
  type EditGroup,
} from './record-format.ts'

const RECORD = '000000001-0123456789ab'
const GROUP: EditGroup = { action: 'add', type: 'a\nb', ns: { id: '1', path: '北京' }, count: 2 }
const EDIT = { group: 0, id: '1', before: { rack: null }, after: { rack: 'r\n7' } }

const partOf = (...edits: readonly object[]) =>
  encodePart({ groups: [GROUP], names: 'abcdef', edits: edits.map((one) => JSON.stringify(one)) })

test('record ids have their time in whole milliseconds, and sort by it', () => {
  const random = seededRandom(1)
  const ids = [0, 35, 36.9, 1_800_000_000_000].map((ms) => drawRecordId(ms, random))
  expect(ids.map(timeOf)).toEqual([0, 35, 36, 1_800_000_000_000])
  expect(ids.toSorted()).toEqual(ids)
})

test('two records of one millisecond have different ids of the same form', () => {
  const random = seededRandom(1)
  const [first, second] = [drawRecordId(1, random), drawRecordId(1, random)]
  expect(first).toMatch(/^000000001-[0-9a-f]{12}$/)
  expect(second).not.toBe(first)
})

test.each([HEAD, 0, 9_999] as const)('the key of the part %s is read back', (part) => {
  expect(recordKey(RECORD, part)).toBe(`j/${RECORD}/${part}`)
  expect(parseRecordKey(recordKey(RECORD, part))).toEqual({ record: RECORD, part })
})

test.each([
  `j/${RECORD}/10000`,
  `j/${RECORD}/-1`,
  `j/${RECORD}/heads`,
  `j/${RECORD}/`,
  `j/${RECORD.slice(1)}/0`,
  `k/j/${RECORD}/0`,
])('%s is not the key of a record', (key) => {
  expect(parseRecordKey(key)).toBeUndefined()
})

test('the stored token of a name has six characters, and ignores letter case', () => {
  // The CRC-32 of "abc" is 0x352441c2.
  expect(['', 'abc', 'ABC'].map(nameToken)).toEqual(['000000', '6ki43g', '6ki43g'])
})

test('a part is read back from the middle of a buffer, with line breaks in its values', () => {
  const edits = [EDIT, { ...EDIT, id: '2', key: 'new', oldKey: 'old' }]
  const part = Buffer.concat([Buffer.from('x\n'), partOf(...edits)]).subarray(2)
  expect(JSON.parse(summaryOf(part))).toEqual({ groups: [GROUP], names: 'abcdef' })
  expect([groupsOf(summaryOf(part)), editsIn(part)]).toEqual([[GROUP], edits])
})

test('a part without a line break has an empty summary', () => {
  expect(summaryOf(Buffer.from('{"groups":[]}'))).toBe('')
})

test.each(['', '{', '{}', JSON.stringify({ groups: [{ ...GROUP, action: 'merge' }] })])(
  'the summary "%s" has an unknown format',
  (summary) => {
    expect(groupsOf(summary)).toBeUndefined()
  },
)

test.each([
  ['is empty', new Uint8Array()],
  ['is cut off', partOf(EDIT).subarray(0, -4)],
  ['is not deflated', Buffer.from('{}\n[]')],
  ['has a value that is no text', partOf(EDIT, { ...EDIT, after: { rack: 7 } })],
])('a part that %s has no edits', (_, part) => {
  expect(editsIn(part)).toBeUndefined()
})
