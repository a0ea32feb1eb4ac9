import { finished } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { drawRecordId, type Cut } from './record-format.ts'
import type { ConfirmedRecord } from './record-table.ts'
import { cutsOf, oldestOf, surplusOf } from './surplus.ts'

const KIB = 1_024

/** Each text is `PRINCIPAL NS`, or `PRINCIPAL -NS` for a delete. A record has 1 KiB, and its index as time. */
function recordsOf(...texts: readonly string[]): ConfirmedRecord[] {
  return texts.map((text, at) => {
    const [principal = '', ns = 'a'] = text.split(' ')
    const [id = '', parent = '0'] = ns.slice(1).split('<')
    const isDelete = ns.startsWith('-')
    const groups = [{ action: 'add', type: 't', ns: { id: ns, path: '' }, count: 1 }]
    return {
      id: drawRecordId(at, () => 0),
      head: {
        change: String(at),
        after: at,
        parts: 1,
        ...(principal !== 'node' && { author: { principal, subject: `person ${at}` } }),
        ...(isDelete && { deleted: { id, parent, name: id } }),
      },
      parts: isDelete ? [] : [{ summary: JSON.stringify({ groups }), bytes: 0 }],
    }
  })
}

const placesOf = (records: readonly ConfirmedRecord[]) => records.map(({ head }) => head.after)

test.for<[string, string[], number, number[]]>([
  ['the principal with the most', ['ann', 'job', 'job', 'job', 'bob'], 2, [1, 2]],
  ['then each in turn', ['ann', 'ann', 'job', 'job', 'job'], 3, [0, 2, 3]],
  ['the node, apart from a client', ['', 'node', 'node'], 1, [1]],
  ['all, if more is asked for', ['ann', 'bob'], 9, [0, 1]],
  ["the delete of others' namespace last", ['ann x', 'job -x', 'job', 'job'], 2, [2, 3]],
  ['likewise that of its parent', ['ann x', 'ann -x<p', 'job -p', 'job', 'job'], 1, [3]],
  ['the delete of its own namespace in order', ['job x', 'job -x', 'job', 'ann'], 2, [0, 1]],
])('a full history takes %s', ([, texts, count, expected]) => {
  expect(placesOf(finished(surplusOf(recordsOf(...texts), count * KIB)))).toEqual(expected)
})

test('the oldest records are taken until they have the size', () => {
  const records = recordsOf('ann', 'job', 'job')
  expect([KIB, KIB + 1].map((bytes) => placesOf(oldestOf(records, bytes)))).toEqual([[0], [0, 1]])
})

test('a principal has one cut, with its newest loss and all its namespaces', () => {
  const earlier: Cut[] = [{ origin: 'client', principal: 'job', until: 9, namespaces: ['z'] }]
  expect(finished(cutsOf(recordsOf('job a', 'node b', 'job -c', 'node b'), earlier))).toEqual([
    { origin: 'client', principal: 'job', until: 9, namespaces: ['z', 'a', 'c'] },
    { origin: 'node', until: 3, namespaces: ['b'] },
  ])
})

test('a cut with more than 200 namespaces lists none, also after further losses', () => {
  const cutAfter = (length: number) =>
    finished(cutsOf(recordsOf(...Array.from({ length }, (_, at) => `job n${at}`)), []))[0]
  expect([200, 201, 202].map((length) => cutAfter(length)?.namespaces?.length)).toEqual([
    200,
    undefined,
    undefined,
  ])
})
