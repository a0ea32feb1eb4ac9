import { describe, expect, test } from 'vitest'
import { setUpOnce } from '../../../testing/set-up-once.ts'
import { setUpLodastack } from '../testing/calls.ts'

const OK = { status: 200, data: null, msg: 'success' }

async function setUpTree() {
  const s = await setUpLodastack()
  await s.grow(['p.loda', 1], ['a.p.loda', 0], ['b.p.loda', 0])
  return s
}

const unchangedTree = setUpOnce(setUpTree)

const asKept = (given: object) => ({ ...given, _id: expect.any(String) })

describe('set', () => {
  test('replaces all resources, and keeps given ids', async () => {
    await using s = await setUpTree()
    const set = (...resourcelist: object[]) =>
      s.json('POST /resource', { ns: 'a.p.loda', type: 'machine', resourcelist })
    expect(await set({ hostname: 'h1' }, { hostname: 'h2' })).toEqual(OK)
    const before = await s.list('a.p.loda', 'machine')
    expect(before).toEqual([
      { _id: expect.stringMatching(/^[0-9a-f-]{36}$/), hostname: 'h1' },
      { _id: expect.any(String), hostname: 'h2' },
    ])
    const kept = before[1]?.['_id']
    await set({ _id: kept, hostname: 'h2', ip: '1' }, { hostname: 'h3' })
    const after = await s.list('a.p.loda', 'machine')
    expect(after).toHaveLength(2)
    expect(after).toContainEqual({ _id: kept, hostname: 'h2', ip: '1' })
  })

  test('stores resources of any type, and templates of inner namespaces', async () => {
    await using s = await setUpTree()
    const resourcelist = [{ color: 'red' }]
    await s.json('POST /resource', { ns: 'a.p.loda', type: 'paint', resourcelist })
    expect(await s.list('a.p.loda', 'paint')).toMatchObject([{ color: 'red' }])
    const template = { ns: 'p.loda', type: '_template_deploy', resourcelist: [{ name: 'x' }] }
    expect(await s.json('POST /resource', template)).toEqual(OK)
    expect(await s.list('p.loda', '_template_deploy')).toMatchObject([{ name: 'x' }])
  })

  test.each<[string, unknown, number]>([
    ['a missing list', { ns: 'a.p.loda', type: 'machine' }, 400],
    ['an empty list', { ns: 'a.p.loda', type: 'machine', resourcelist: [] }, 400],
    [
      'a resource with only an id',
      { ns: 'a.p.loda', type: 'machine', resourcelist: [{ _id: 'x' }] },
      400,
    ],
    [
      'a value that is not a string',
      { ns: 'a.p.loda', type: 'machine', resourcelist: [{ a: 1 }] },
      400,
    ],
    ['a missing namespace', { type: 'machine', resourcelist: [{ a: 'b' }] }, 400],
    ['a missing type', { ns: 'a.p.loda', resourcelist: [{ a: 'b' }] }, 400],
    ['an inner namespace', { ns: 'p.loda', type: 'machine', resourcelist: [{ a: 'b' }] }, 409],
    ['an unknown namespace', { ns: 'x.loda', type: 'm', resourcelist: [{ a: 'b' }] }, 404],
    ['a list as body', [1], 400],
    ['null as body', null, 400],
  ])('rejects %s', async (...[, body, status]) => {
    const s = await unchangedTree()
    expect(await s.json('POST /resource', body)).toMatchObject({ status, data: null })
  })
})

describe('add', () => {
  test('returns a new id as data and as message, even if the request has one', async () => {
    await using s = await setUpTree()
    const resource = { _id: 'mine', name: 'cpu', measurement_type: 'CPU' }
    const response = await s.json('POST /resource/add', {
      ns: 'a.p.loda',
      type: 'collect',
      resource,
    })
    expect(response).toEqual({
      status: 200,
      data: response.msg,
      msg: expect.stringMatching(/^.{36}$/),
    })
    expect(await s.list('a.p.loda', 'collect')).toEqual([{ ...resource, _id: response.msg }])
  })

  test('completes the template of a collect, and not that of a machine', async () => {
    await using s = await setUpTree()
    const collect = { name: 'nginx', measurement_type: 'PROC' }
    const machine = { hostname: 'h' }
    await s.add('p.loda', '_template_collect', collect)
    await s.add('p.loda', '_template_machine', machine)
    expect(await s.list('p.loda', '_template_collect')).toEqual([
      asKept({ ...collect, name: 'PROC.nginx' }),
    ])
    expect(await s.list('p.loda', '_template_machine')).toEqual([asKept(machine)])
  })

  test('sets the status of a machine to online by default', async () => {
    await using s = await setUpTree()
    await s.add('a.p.loda', 'machine', { hostname: 'h1' })
    await s.add('a.p.loda', 'machine', { hostname: 'h2', status: '' })
    await s.add('a.p.loda', 'machine', { hostname: 'h3', status: 'offline' })
    const statuses = (await s.list('a.p.loda', 'machine')).map(({ status }) => status)
    expect(statuses).toEqual(['online', 'online', 'offline'])
  })

  test.each([
    ['PROC', { name: 'python2.7' }, 'PROC.python2-7'],
    ['PLUGIN', { name: 'disk-Check1' }, 'PLUGIN.disk-Check1'],
    ['PORT', { name: 'web', port: '80' }, 'PORT.web.80'],
    ['API', { name: 'ping' }, 'API.ping'],
    ['API', { name: 'API.ping' }, 'API.ping'],
    ['CPU', { name: 'cpu.idle' }, 'cpu.idle'],
  ])('adds the type %s to the name of a collect', async (measurement_type, given, name) => {
    await using s = await setUpTree()
    const id = await s.add('a.p.loda', 'collect', { measurement_type, ...given })
    expect(await s.list('a.p.loda', 'collect')).toEqual([
      { _id: id, measurement_type, ...given, name },
    ])
  })

  test.each([
    [{ measurement_type: 'PORT', name: 'web' }, 'port is missing.'],
    [{ measurement_type: 'API', name: 'a.b' }, expect.stringContaining('letters, digits')],
    [{ measurement_type: 'PROC', name: '' }, 'name is missing; every collect requires it.'],
  ])('rejects the collect %j', async (resource, msg) => {
    const s = await unchangedTree()
    const response = await s.json('POST /resource/add', {
      ns: 'a.p.loda',
      type: 'collect',
      resource,
    })
    expect(response).toEqual({ status: 400, data: null, msg })
  })

  test('rejects a duplicate key', async () => {
    await using s = await setUpTree()
    const add = () =>
      s.json('POST /resource/add', {
        ns: 'a.p.loda',
        type: 'machine',
        resource: { hostname: 'h' },
      })
    expect((await add()).status).toBe(200)
    const { status, msg } = await add()
    expect([status, msg]).toEqual([400, expect.stringMatching(/^resource already exist/)])
    await s.add('b.p.loda', 'machine', { hostname: 'h' })
    expect(await s.list('p.loda', 'machine')).toHaveLength(2)
  })

  test.each<[string, Readonly<Record<string, string>>]>([
    ['machine', { ip: '1' }],
    ['machine', { hostname: '' }],
    ['collect', { hostname: 'x' }],
    ['machine', {}],
  ])('rejects a %s without its key: %j', async (type, resource) => {
    const s = await unchangedTree()
    const response = await s.json('POST /resource/add', { ns: 'a.p.loda', type, resource })
    expect(response).toMatchObject({ status: 400, data: null })
  })
})

describe('update', () => {
  test('merges properties and keeps the id', async () => {
    await using s = await setUpTree()
    const id = await s.add('a.p.loda', 'machine', { hostname: 'h', ip: '1' })
    const update = { _id: 'other', ip: '2', comment: 'new' }
    const body = { ns: 'a.p.loda', type: 'machine', resourceid: id, update }
    expect(await s.json('PUT /resource', body)).toEqual(OK)
    expect(await s.list('a.p.loda', 'machine')).toEqual([
      { _id: id, hostname: 'h', ip: '2', comment: 'new', status: 'online' },
    ])
  })

  test.each<[string, Readonly<Record<string, unknown>>, number]>([
    ['an unknown id', { resourceid: 'none', update: { a: 'b' } }, 404],
    ['a missing id', { update: { a: 'b' } }, 400],
    ['a missing update', { resourceid: 'x' }, 400],
    ['an update of only the id', { resourceid: 'x', update: { _id: 'y' } }, 400],
    ['a value that is not a string', { resourceid: 'x', update: { a: { b: 'c' } } }, 400],
  ])('rejects %s', async (...[, part, status]) => {
    const s = await unchangedTree()
    const response = await s.json('PUT /resource', { ns: 'a.p.loda', type: 'machine', ...part })
    expect(response).toMatchObject({ status, data: null })
  })
})

describe('delete', () => {
  test('deletes several ids or none', async () => {
    await using s = await setUpTree()
    const ids: string[] = []
    for (const hostname of ['h1', 'h2', 'h3']) {
      ids.push(await s.add('a.p.loda', 'machine', { hostname }))
    }
    const [one = '', two = ''] = ids
    const remove = (resourceid: string) =>
      s.query('DELETE /resource', { ns: 'a.p.loda', type: 'machine', resourceid })
    expect((await remove(`${one},none`)).status).toBe(404)
    expect(await s.list('a.p.loda', 'machine')).toHaveLength(3)
    expect(await remove(`${one},${two}`)).toEqual(OK)
    expect(await s.list('a.p.loda', 'machine')).toMatchObject([{ hostname: 'h3' }])
    expect((await remove('')).status).toBe(400)
  })

  test('deletes several templates', async () => {
    await using s = await setUpTree()
    const one = await s.add('p.loda', '_template_collect', { name: 'a', measurement_type: 'CPU' })
    const two = await s.add('p.loda', '_template_collect', { name: 'b', measurement_type: 'CPU' })
    await s.add('p.loda', '_template_collect', { name: 'c', measurement_type: 'CPU' })
    const fields = { ns: 'p.loda', type: '_template_collect', resourceid: `${one},${two}` }
    expect(await s.query('DELETE /resource', fields)).toEqual(OK)
    expect(await s.list('p.loda', '_template_collect')).toMatchObject([{ name: 'c' }])
  })

  test('deletes collects by their measurements', async () => {
    await using s = await setUpTree()
    await s.add('a.p.loda', 'collect', { measurement_type: 'PROC', name: 'nginx' })
    await s.add('a.p.loda', 'collect', { measurement_type: 'PORT', name: 'web', port: '80' })
    await s.add('a.p.loda', 'collect', { measurement_type: 'API', name: 'ping' })
    await s.add('a.p.loda', 'collect', { measurement_type: 'CPU', name: 'cpu' })
    const remove = (measurements: string) =>
      s.query('DELETE /resource/collect', { ns: 'a.p.loda', measurements })
    expect(await remove('PROC.nginx.cpu.idle,PORT.web.80,RUN.API.ping.ms,PLUGIN.none')).toEqual(OK)
    expect(await s.list('a.p.loda', 'collect')).toMatchObject([{ name: 'cpu' }])
    expect((await remove('cpu.idle')).status).toBe(400)
  })
})

describe('move and copy', () => {
  test('a move keeps the ids', async () => {
    await using s = await setUpTree()
    const one = await s.add('a.p.loda', 'machine', { hostname: 'h1' })
    const two = await s.add('a.p.loda', 'machine', { hostname: 'h2' })
    const fields = { from: 'a.p.loda', to: 'b.p.loda', type: 'machine' }
    expect(await s.query('PUT /resource/move', { ...fields, resourceid: `${one},${two}` })).toEqual(
      OK,
    )
    expect(await s.list('a.p.loda', 'machine')).toEqual([])
    expect(await s.list('b.p.loda', 'machine')).toMatchObject([{ _id: one }, { _id: two }])
  })

  test('a copy has an id of its own', async () => {
    await using s = await setUpTree()
    const id = await s.add('a.p.loda', 'collect', { name: 'cpu', measurement_type: 'CPU' })
    const fields = { from: 'a.p.loda', to: 'b.p.loda', type: 'collect', resourceid: id }
    expect(await s.form('PUT /resource/copy', fields)).toEqual(OK)
    const [copy] = await s.list('b.p.loda', 'collect')
    expect(copy).toMatchObject({ name: 'cpu' })
    expect(copy?.['_id']).not.toBe(id)
    expect(await s.list('a.p.loda', 'collect')).toHaveLength(1)
  })

  test.each(['move', 'copy'])('rejects a %s onto an existing key', async (how) => {
    await using s = await setUpTree()
    const one = await s.add('a.p.loda', 'collect', { name: 'cpu', measurement_type: 'CPU' })
    const two = await s.add('a.p.loda', 'collect', { name: 'mem', measurement_type: 'CPU' })
    await s.add('b.p.loda', 'collect', { name: 'mem', measurement_type: 'CPU' })
    const fields = { from: 'a.p.loda', to: 'b.p.loda', type: 'collect' }
    const response = await s.query(`PUT /resource/${how}`, {
      ...fields,
      resourceid: `${one},${two}`,
    })
    const msg = expect.stringMatching(/^resource pk already in new ns: .*"mem"/)
    expect(response).toEqual({ status: 409, data: null, msg })
    expect(await s.list('a.p.loda', 'collect')).toHaveLength(2)
    expect(await s.list('b.p.loda', 'collect')).toHaveLength(1)
  })
  test.each(['from', 'to'])('reports a missing %s by its name', async (field) => {
    const s = await unchangedTree()
    const fields = { from: 'a.p.loda', to: 'b.p.loda', type: 'collect', resourceid: 'x' }
    const response = await s.query('PUT /resource/move', { ...fields, [field]: '' })
    expect(response).toEqual({ status: 400, data: null, msg: `${field} is missing.` })
  })
})
