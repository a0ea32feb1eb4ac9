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

test.each(['metadata', 'Meta', 'ServiceMeta', 'NodeMeta', 'properties', 'labels'])(
  'reports a new entry in %s, also in XML and if the map was omitted',
  (name) => {
    const places = (old: Json, current: Json) =>
      differences({ body: old }, { body: current }).map(([place]) => place)
    expect(places({ [name]: {} }, { [name]: { a: '1' } })).toEqual([`body.${name}.a`])
    expect(places({ [name]: [{}] }, { [name]: [{ a: [] }] })).toEqual([`body.${name}[0].a`])
    expect(places({}, { [name]: { a: '1' }, [`${name}Count`]: 1 })).toEqual([`body.${name}`])
  },
)

test.each(['tags', 'Tags', 'ServiceTags'])('reports a first entry in %s', (name) => {
  expect(differences({ body: {} }, { body: { [name]: ['a'] } })).toHaveLength(1)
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
