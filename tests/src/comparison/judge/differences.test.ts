import { expect, test } from 'vitest'
import type { Answer, Json } from './answer.ts'
import { differencesOf } from './differences.ts'

function differences(old: Partial<Answer>, current: Partial<Answer>) {
  const transcriptOf = (parts: Partial<Answer>) =>
    new Map([['call', { status: 200, headers: {}, body: null, ...parts }]])
  const found = differencesOf(transcriptOf(old), transcriptOf(current))
  return found.map((difference) => [difference.place, difference.old, difference.new])
}

test('allows a new header, and a new field at any depth', () => {
  const old = { headers: { a: '1' }, body: { items: [{ id: 'a' }] } }
  const current = { headers: { a: '1', b: '2' }, body: { items: [{ id: 'a', age: 1 }], next: 2 } }
  expect(differences(old, current)).toEqual([])
})

test.each<[string, Json, Json, unknown[]]>([
  ['a changed value', { a: [{ b: 1 }] }, { a: [{ b: 2 }] }, ['body.a[0].b', 1, 2]],
  ['a changed type', { a: 1 }, { a: '1' }, ['body.a', 1, '1']],
  ['a removed field', { a: null }, {}, ['body.a', null, undefined]],
  ['a further item of a list', [1], [1, 2], ['body', [1], [1, 2]]],
  ['an object that became a list', {}, [], ['body', {}, []]],
  [
    'a further metadata key',
    { metadata: {} },
    { metadata: { a: 1 } },
    ['body.metadata.a', undefined, 1],
  ],
])('reports %s', (...[, old, current, expected]) => {
  expect(differences({ body: old }, { body: current })).toEqual([expected])
})

test('reports a removed header', () => {
  expect(differences({ headers: { etag: '1' } }, {})).toEqual([['headers.etag', '1', undefined]])
})

test('reports only the status if the status has changed', () => {
  const found = differences({ body: 'value' }, { status: 404, body: 'missing' })
  expect(found).toEqual([['status', 200, 404]])
})

test('reports a call that only one version got', () => {
  const transcript = new Map([['call', { status: 200, headers: {}, body: null }]])
  expect(differencesOf(transcript, new Map())).toMatchObject([{ old: 200, new: undefined }])
  expect(differencesOf(new Map(), transcript)).toMatchObject([{ old: undefined, new: 200 }])
})
