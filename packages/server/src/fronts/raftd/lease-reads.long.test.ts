import { describe, expect, test } from 'vitest'
import { setUpOnce } from '../../testing/set-up-once.ts'
import { setUpRaftd } from './testing/calls.ts'

async function setUpNodes() {
  const s = await setUpRaftd()
  const two = await s.grant('/esq/node-2')
  const one = await s.grant('/esq/node-1')
  const other = await s.grant('/other/node-1')
  await s.keepAlive(two, 'nodeinfo', '{"node_id":2}')
  await s.keepAlive(one, 'nodeinfo1', '{"node_id":11}')
  await s.keepAlive(one, 'nodeinfo', '{"node_id":1}')
  await s.keepAlive(other, 'nodeinfo', '{"node_id":3}')
  return { ...s, one, two, other }
}

const unchangedNodes = setUpOnce(setUpNodes)

describe('kv', () => {
  test('finds a key in the leases of a prefix, by name, then key', async () => {
    await using s = await setUpNodes()
    expect(await s.kv('nodeinfo', '/esq/node')).toEqual([{ node_id: 1 }, { node_id: 2 }])
    expect(await s.kv('nodeinfo1', '/esq/node')).toEqual([{ node_id: 11 }])
    expect(await s.kv('nodeinfo', '/')).toEqual([{ node_id: 1 }, { node_id: 2 }, { node_id: 3 }])
  })

  test('returns an empty array as []', async () => {
    await using s = await setUpNodes()
    const { status, text } = await s.post('/lease/kv/none', { prefix: '/esq' })
    expect([status, text]).toEqual([200, '[]'])
  })

  test('finds keys by prefix, or all keys', async () => {
    await using s = await setUpNodes()
    const all = [{ node_id: 1 }, { node_id: 11 }, { node_id: 2 }]
    expect(await s.kv('node', '/esq')).toEqual([])
    expect(await s.kv('node', '/esq', { match: 'prefix' })).toEqual(all)
    expect(await s.kv('*', '/esq')).toEqual(all)
  })

  test('returns the lease of each value with with_meta=1', async () => {
    await using s = await setUpNodes()
    expect(await s.kv('nodeinfo', '/esq/node-1', { with_meta: '1' })).toEqual([
      { id: Number(s.one), name: '/esq/node-1', key: 'nodeinfo', value: { node_id: 1 } },
    ])
  })

  test('supports GET and stale reads', async () => {
    await using s = await setUpNodes()
    const { text } = await s.t.ask('GET /lease/kv/nodeinfo?prefix=/esq/node-2&level=stale')
    expect(text).toBe('[{"node_id":2}]')
  })

  test('supports keys with slashes', async () => {
    await using s = await setUpNodes()
    await s.keepAlive(s.one, 'a/b', '5')
    expect(await s.kv('a/b', '/esq')).toEqual([5])
    expect(await s.kv('a%2Fb', '/esq')).toEqual([5])
  })

  test.each([
    ['a missing prefix', '/lease/kv/nodeinfo', {}],
    ['an empty prefix', '/lease/kv/nodeinfo', { prefix: '' }],
  ])('rejects %s with 400 null', async (_what, path, fields) => {
    const s = await unchangedNodes()
    const { status, text } = await s.post(path, fields)
    expect([status, text]).toEqual([400, 'null'])
  })
})

describe('values', () => {
  test.each([
    ['an object', '{"a":{"b":[1,null]}}', '{"a":{"b":[1,null]}}'],
    ['an id beyond 2^53 keeps all digits', '{"id":9007199254740993}', '{"id":9007199254740993}'],
    ['a number', '5', '5'],
    ['a JSON string', '"x"', '"x"'],
    ['text', 'not json', '"not json"'],
    ['an incomplete object', '{"a":', '"{\\"a\\":"'],
    ['an object that was quoted for a shell', '{\\"a\\":\\"x\\"}', '{"a":"x"}'],
    ['text with an escaped quote', 'say \\"hi\\"', '"say \\\\\\"hi\\\\\\""'],
  ])('%s', async (_what, data, json) => {
    await using s = await setUpRaftd()
    await s.keepAlive(await s.grant('n'), 'k', data)
    expect((await s.post('/lease/kv/k', { prefix: 'n' })).text).toBe(`[${json}]`)
  })
})

describe('list', () => {
  test('lists the leases of this protocol by name', async () => {
    await using s = await setUpNodes()
    await s.grant('/esq/unused', 20)
    await s.t.api('POST /leases', { body: { ttlMs: 5_000, name: '/esq/native' } })
    const { text, headers } = await s.t.ask('GET /lease/list?prefix=/esq')
    expect(headers['content-type']).toBe('application/json; charset=utf-8')
    expect(JSON.parse(text)).toEqual([
      { id: Number(s.one), name: '/esq/node-1', ttl: 10, status: 'ALIVE' },
      { id: Number(s.two), name: '/esq/node-2', ttl: 10, status: 'ALIVE' },
      { id: expect.any(Number), name: '/esq/unused', ttl: 20, status: 'CREATE' },
    ])
  })
})

describe('list', () => {
  test('lists all leases without a prefix, beyond one page, and an empty array for none', async () => {
    await using s = await setUpRaftd()
    expect((await s.t.ask('GET /lease/list')).text).toBe('[]')
    for (let count = 0; count < 1_001; count += 1) await s.grant(`n${count}`)
    expect(JSON.parse((await s.t.ask('GET /lease/list')).text)).toHaveLength(1_001)
  })
})
