import { expect, test } from 'vitest'
import { OWN_TYPES } from '../resource-types/known-types.ts'
import { noise, setUp, type } from './testing/set-up.ts'

const adds = (count: number, length: number) =>
  Array.from({ length: count }, (_, at) => ({
    add: { ns: 'a', properties: { hostname: `m${at}`, note: noise(length) } },
  }))

test.each([
  [3, 1],
  [6, 2],
])('%i edits of 30 kB take %i parts beside the head', async (count, parts) => {
  await using t = await setUp()

  const written = t.resources.batch(type, adds(count, 30_000))
  await t.clock.advance(1)
  await written

  expect(await t.storedKeys()).toHaveLength(parts + 1)
})

test('the edits of one transaction keep their own actions and namespaces', async () => {
  await using t = await setUp()
  await t.add('old')

  await t.resources.batch(type, [
    { add: { ns: 'a', properties: { hostname: 'x' } } },
    { add: { ns: 'b', properties: { hostname: 'y' } } },
    { delete: { ns: 'a', id: 'id-old' } },
  ])

  const [change] = await t.list()
  expect(change?.edits.map(({ action, ns, key }) => `${action} ${ns} ${key}`).sort()).toEqual([
    'add a x',
    'add b y',
    'delete a old',
  ])
})

test.each([
  [OWN_TYPES.group, 'ops'],
  ['note', undefined],
])('a resource of the type %s has the key %s', async (other, key) => {
  await using t = await setUp()

  await t.resources.add({ type: other, ns: 'a' }, { properties: { name: 'ops' } })

  expect((await t.list())[0]?.edits.map((edit) => edit.key)).toEqual([key])
})
