import { expect, test } from 'vitest'
import { dataOf, setUpLodastack } from './testing/calls.ts'

const target = (measurement: string) => ({
  ns: 'pool.loda',
  measurement,
  function: 'mean',
  where: '',
})

test.each(['loda', 'pool.loda'])('edits the dashboards of %s by index', async (ns) => {
  await using s = await setUpLodastack()
  const send = async (method: string, path: string, body?: unknown) => {
    const line = `${method} /dashboard${path}&ns=${ns}`
    return body === undefined ? s.form(line, {}) : s.json(line, body)
  }
  expect(dataOf(await s.query('GET /dashboard', { ns }))).toEqual([])
  for (const [method, path, body] of [
    ['POST', '?', [{ title: 'gone' }, { title: 'z', panels: [{ title: 'a', targets: null }] }]],
    ['POST', '/add?', { title: 'last' }],
    ['DELETE', '?dindex=0'],
    ['PUT', '?dindex=0&title=first'],
    ['POST', '/panel?dindex=0', { title: 'b', type: 'line', targets: [target('x')] }],
    ['POST', '/panel?dindex=0', { title: 'c' }],
    ['PUT', '/panel/order?dindex=0', [1, 2, 0]],
    ['DELETE', '/panel?dindex=0&pindex=1'],
    ['PUT', '/panel?dindex=0&pindex=0&type=bar'],
    ['POST', '/target?dindex=0&pindex=0', target('y')],
    ['PUT', '/target?dindex=0&pindex=0&tindex=1', target('z')],
    ['DELETE', '/target?dindex=0&pindex=0&tindex=0'],
  ] as const) {
    expect(dataOf(await send(method, path, body))).toBe('OK')
  }
  for (const [method, path, body] of [
    ['DELETE', '?dindex=2'],
    ['DELETE', '?dindex=-1'],
    ['PUT', '/panel/order?dindex=0', [0, 0]],
    ['PUT', '/panel/order?dindex=0', [0, 1, 2]],
    ['POST', '?', [{ title: 7 }]],
    ['PUT', '/target?dindex=0&pindex=1&tindex=0', target('z')],
  ] as const) {
    expect([path, (await send(method, path, body)).status]).toEqual([path, 400])
  }
  expect(dataOf(await s.query('GET /dashboard', { ns }))).toEqual([
    {
      title: 'first',
      panels: [
        { title: 'b', type: 'bar', targets: [target('z')] },
        { title: 'a', type: '', targets: [] },
      ],
    },
    { title: 'last', panels: [] },
  ])
})

test('concurrent edits are all kept, and a new namespace gets no copies', async () => {
  await using s = await setUpLodastack()
  const titles = ['a', 'b', 'c', 'd', 'e', 'f']
  await Promise.all(titles.map((title) => s.json('POST /dashboard/add?ns=loda', { title })))
  expect(dataOf(await s.query('GET /dashboard', { ns: 'loda' }))).toHaveLength(titles.length)
  await s.grow(['a.loda', 0])
  expect(dataOf(await s.query('GET /dashboard', { ns: 'a.loda' }))).toEqual([])
})
