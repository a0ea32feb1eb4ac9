import { expect, test } from 'vitest'
import { nodeKeyOf, nodeOfAgent, takenOver, withNode } from './node-record.ts'
import { foreignOf, type Registration } from './registration.ts'
import { A, NODES, setUp } from './testing/set-up.ts'

test('a move replaces all fields of the node, and stores them after the id', () => {
  const old: Registration = { id: 'web', port: 80, node: 'a', nodeId: 'x', via: 'catalog' }
  const node = { nodeMeta: { rack: '4' }, node: 'b' }
  const moved = 'consul {"id":"web","node":"b","nodeMeta":{"rack":"4"},"port":80'
  expect(foreignOf(withNode(old, node))).toBe(`${moved},"via":"catalog"}`)
  expect(foreignOf(takenOver(old, node))).toBe(`${moved}}`)
})

test('the stored id of a node is its name in lower case, or a hash if that is too long', () => {
  const idOf = (name: string) => nodeKeyOf({ env: 'default', zone: 'z1' }, name).id
  expect(idOf('Web-1')).toBe('web-1')
  expect(idOf('Ü'.repeat(200))).toMatch(/^[\w-]{32}$/)
  expect(idOf('Ü'.repeat(200))).toBe(idOf('ü'.repeat(200)))
})

test('the node of an agent stores its address only if that is not its name', () => {
  expect(nodeOfAgent({ name: A, address: A })).toStrictEqual({ node: A })
  expect(nodeOfAgent({ name: 'box', address: A })).toEqual({ node: 'box', nodeAddress: A })
})

test.each([
  ['nothing else', '', 0],
  ['another check', 'agent/check/register', 1],
  ['maintenance', 'agent/maintenance?enable=true', 1],
  ['a machine', 'machine', 1],
])(
  'after the end of its check, the node of an agent stays only if needed: with %s',
  async (_what, path, count) => {
    await using t = await setUp()
    await t.a.put('agent/check/register', { Name: 'disk', TTL: '1h' })
    if (path === 'machine') t.machine('web-1')
    else if (path !== '') await t.a.put(path, { Name: 'other', TTL: '1h' })
    await t.pass(2_000)
    await t.a.put('agent/check/deregister/disk')
    expect(t.stored(NODES)).toHaveLength(count)
  },
)

test('a node of catalog/register stays after the end of its last check', async () => {
  await using t = await setUp()
  await t.a.put('catalog/register', { Node: 'ext', Address: A, Check: { Name: 'ping' } })
  await t.a.put('catalog/deregister', { Node: 'ext', CheckID: 'ping' })
  expect(t.records(NODES)).toEqual([{ id: '', node: 'ext', nodeAddress: A, via: 'catalog' }])
})
