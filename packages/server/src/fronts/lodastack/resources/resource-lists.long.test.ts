import { expect, test } from 'vitest'
import { setUpOnce } from '../../../testing/set-up-once.ts'
import { setUpLodastack, type Fields } from '../testing/calls.ts'

const OK = { status: 200, data: null, msg: 'success' }

async function setUpTree() {
  const s = await setUpLodastack()
  await s.grow(['a.loda', 0], ['b.loda', 0])
  await s.add('a.loda', 'machine', { hostname: 'h1' })
  await s.add('b.loda', 'machine', { hostname: 'h1' })
  await s.add('b.loda', 'machine', { hostname: 'h2' })
  return s
}

const unchangedTree = setUpOnce(setUpTree)

function machine(resourceid: string, update: Fields) {
  return { type: 'machine', resourceid, update }
}

test.each(['/resource/list', '/machine/status'])(
  '%s changes machines by hostname, in every namespace',
  async (path) => {
    await using s = await setUpTree()
    const list = [
      machine('h1', { status: 'offline', sleep: '1700000000' }),
      machine('h2', { status: 'offline' }),
    ]
    expect(await s.json(`PUT ${path}`, list)).toEqual(OK)
    expect(await s.search({ ns: 'loda', type: 'machine', k: 'status', v: 'offline' })).toEqual({
      'a.loda': [expect.objectContaining({ hostname: 'h1', sleep: '1700000000' })],
      'b.loda': [
        expect.objectContaining({ hostname: 'h1' }),
        expect.objectContaining({ hostname: 'h2' }),
      ],
    })
  },
)

test('updates other types by id', async () => {
  await using s = await setUpTree()
  const one = await s.add('a.loda', 'collect', { name: 'cpu', measurement_type: 'CPU' })
  const two = await s.add('b.loda', 'collect', { name: 'mem', measurement_type: 'CPU' })
  const item = (ns: string, resourceid: string) => ({
    ns,
    type: 'collect',
    resourceid,
    update: { interval: '60' },
  })
  expect(await s.json('PUT /resource/list', [item('a.loda', one), item('b.loda', two)])).toEqual(OK)
  expect(await s.list('loda', 'collect')).toMatchObject([
    { name: 'cpu', interval: '60' },
    { name: 'mem', interval: '60' },
  ])
})

test('changes nothing if one update fails', async () => {
  await using s = await setUpTree()
  const list = [machine('h1', { status: 'offline' }), machine('none', { status: 'offline' })]
  const response = await s.json('PUT /resource/list', list)
  expect(response).toMatchObject({ status: 404, msg: expect.stringMatching(/^machine not found/) })
  expect(await s.search({ ns: 'loda', type: 'machine', v: 'offline' })).toEqual({})
})

test('deletes machines by hostname everywhere, or by id in one namespace', async () => {
  await using s = await setUpTree()
  const [inA] = await s.list('a.loda', 'machine')
  const [, h2] = await s.list('b.loda', 'machine')
  const byId = { ns: 'b.loda', type: 'machine', resourceid: h2?.['_id'] }
  expect(await s.json('DELETE /resource/list', [byId])).toEqual(OK)
  expect(await s.list('loda', 'machine')).toMatchObject([{ hostname: 'h1' }, { hostname: 'h1' }])
  const byHost = { ns: '', type: 'machine', resourceid: 'h1' }
  const missing = { ns: 'b.loda', type: 'machine', resourceid: inA?.['_id'] }
  expect(await s.json('DELETE /resource/list', [byHost, missing])).toMatchObject({ status: 404 })
  expect(await s.list('loda', 'machine')).toHaveLength(2)
  expect(await s.json('DELETE /resource/list', [byHost])).toEqual(OK)
  expect(await s.list('loda', 'machine')).toEqual([])
})

test('ignores duplicates and blank items in a list to delete', async () => {
  await using s = await setUpTree()
  const [inA] = await s.list('a.loda', 'machine')
  const id = inA?.['_id'] ?? ''
  const byId = { ns: 'a.loda', type: 'machine', resourceid: ` ${id}, ,${id}` }
  expect(await s.json('DELETE /resource/list', [byId, byId])).toEqual(OK)
  expect(await s.list('a.loda', 'machine')).toEqual([])
  const byHost = { ns: '', type: 'machine', resourceid: 'h1' }
  expect(await s.json('DELETE /resource/list', [byHost, byHost])).toEqual(OK)
  expect(await s.list('loda', 'machine')).toMatchObject([{ hostname: 'h2' }])
  const none = await s.json('DELETE /resource/list', [{ ...byId, resourceid: ' , ' }])
  expect(none).toEqual({ status: 400, data: null, msg: 'resourceid is missing.' })
})

test.each<[string, unknown]>([
  ['an object instead of a list', {}],
  ['an empty list', []],
  ['a list of strings', ['h1']],
  [
    'updates of two types',
    [machine('h1', { a: 'b' }), { ...machine('h1', { a: 'b' }), type: 'collect' }],
  ],
  ['an update without a type', [{ resourceid: 'h1', update: { a: 'b' } }]],
  ['an update without an id', [{ type: 'machine', update: { a: 'b' } }]],
  ['an update without changes', [{ type: 'machine', resourceid: 'h1' }]],
])('rejects %s', async (_what, body) => {
  const s = await unchangedTree()
  expect(await s.json('PUT /resource/list', body)).toMatchObject({ status: 400, data: null })
})
