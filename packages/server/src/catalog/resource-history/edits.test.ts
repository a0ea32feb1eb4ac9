import { expect, test } from 'vitest'
import type { Properties } from '../resources/resource-record.ts'
import { differenceOf, joinEdits } from './edits.ts'

const row = (place: string, properties: Properties = {}, type = 'machine') => {
  const [nsId = '', id = '', key = id] = place.split('/')
  return { nsId, id, key, type, properties }
}

/** A row is `NAMESPACE/ID/KEY`, and a change of a key is `BEFORE>AFTER`. */
test.each([
  ['an update', 'a/1>a/1', 'a/1>a/1'],
  ['a rename', 'a/1/x> >a/1/y', 'a/1>a/1'],
  ['a move', '>b/1 a/1>', 'a/1>b/1'],
  ['a key that gets another id', 'a/1/x>a/2/x', '>a/2 a/1>'],
  ['swapped keys', 'a/1/x>a/2/x a/2/y>a/1/y', 'a/2>a/2 a/1>a/1'],
  ['a rename beside a copy of the id', '>b/1 a/1/x> >a/1/y', 'a/1>a/1 >b/1'],
  ['a rename beside a delete of the id', 'b/1> a/1/x> >a/1/y', 'a/1>a/1 b/1>'],
])('joins the keys of %s', (_, changes, expected) => {
  const edits = joinEdits(
    changes.split(' ').map((change) => {
      const [before, after] = change.split('>').map((place) => (place ? row(place) : undefined))
      return { before, after }
    }),
  )

  const texts = edits.map(({ before, after }) =>
    [before, after].map((one) => (one ? `${one.nsId}/${one.id}` : '')).join('>'),
  )
  expect(texts.join(' ')).toBe(expected)
})

test('an update has only the properties that differ, whatever their names are', () => {
  const before = row('a/1', { same: '1', gone: '', changed: '1' })
  const after = row('a/1', { same: '1', changed: '2', constructor: 'c' })

  expect(differenceOf({ before, after }, false)).toEqual({
    before: { gone: '', changed: '1', constructor: null },
    after: { gone: null, changed: '2', constructor: 'c' },
  })
})

test("omits the node's new machines and their presence, but not its other writes", () => {
  const before = row('a/1', { status: 'offline', sleep: '9', ip: '1' })
  const dead = row('a/1', { status: 'dead', deadSince: '5', ip: '1' })

  expect(differenceOf({ before: undefined, after: before }, true)).toBeUndefined()
  expect(differenceOf({ before, after: dead }, true)).toBeUndefined()
  expect(differenceOf({ before, after: dead }, false)?.after).toMatchObject({ status: 'dead' })
  expect(differenceOf({ before, after: row('a/1', { ip: '2' }) }, true)?.after).toEqual({ ip: '2' })
  expect(differenceOf({ before: dead, after: undefined }, true)?.before).toEqual(dead.properties)
})

test('never has the password or the token of a user of lodastack', () => {
  const user = (secret: string) =>
    row('a/1', { name: 'ann', password: secret, accesstoken: secret }, 'lodastack-user')
  const only = { name: 'ann' }

  expect(differenceOf({ before: undefined, after: user('1') }, false)?.after).toEqual(only)
  expect(differenceOf({ before: user('1'), after: user('2') }, false)).toBeUndefined()
  expect(differenceOf({ before: user('2'), after: undefined }, false)?.before).toEqual(only)
})
