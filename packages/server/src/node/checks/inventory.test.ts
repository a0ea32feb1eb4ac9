import { expect, test } from 'vitest'
import { setUpAgents } from '../../testing/catalog/machine-agents.ts'
import { inventoryNotes } from './inventory.ts'

async function setUp() {
  const s = await setUpAgents({ presence: false, register: false })
  const { presence } = s.follow()
  const notes = (catalog = s.catalog) => inventoryNotes({ catalog, presence, clock: s.clock })
  return { ...s, notes }
}

test('a node without a catalog has no notes', async () => {
  const s = await setUp()
  for (const hostname of ['web', 'WEB']) await s.add('a', { hostname })
  s.engine.cutOff()
  await using node = await s.another('n2')
  expect(await s.notes(node.catalog)).toEqual([])
})

test('all spellings of a name get one note, however many rows they have', async () => {
  const s = await setUp()
  for (const hostname of ['web', 'WEB', 'db']) await s.add('a', { hostname })
  for (const hostname of ['Web', 'web', 'db']) await s.add('b', { hostname })
  expect(await s.notes()).toEqual([
    expect.stringContaining('the machines "WEB" and "Web" and "web", whose names differ only'),
  ])
})

test('each row that contradicts its agent gets a note with its normalized addresses', async () => {
  const s = await setUp()
  await s.add('a', { hostname: 'web', ip: '10.0.0.1' })
  await s.add('b', { hostname: 'web', ip: '10.0.0.8/24 FD00:0::8, web.example.org' })
  await s.runs('web', '10.0.0.1,10.0.0.2')
  const id = s.catalog.machines.find('web').find(({ ns }) => ns === 'b')?.id
  expect(await s.notes()).toEqual([
    `The machine "web" in "b" has the ip 10.0.0.8,fd00::8, but its agent reports 10.0.0.1,10.0.0.2; if the agent is right, run "rollcall resource set machine ${id} ip=10.0.0.1,10.0.0.2".`,
  ])
})

test('a machine gets no note if it has no agent, or if its network is down', async () => {
  const s = await setUp()
  for (const hostname of ['web', 'db']) await s.add('a', { hostname, ip: '10.0.0.8' })
  await s.runs('web', '127.0.0.1')
  expect(await s.notes()).toEqual([])
})

test('only the cases after the twentieth are counted, and only if there are several', async () => {
  const s = await setUp()
  const addPair = async (n: number) => {
    for (const hostname of [`m${n}`, `M${n}`]) await s.add('a', { hostname })
  }
  const NOTE = expect.stringContaining('letter case')
  for (let n = 0; n < 21; n += 1) await addPair(n)
  expect((await s.notes()).slice(19)).toEqual([NOTE, NOTE])
  await addPair(21)
  expect((await s.notes()).slice(19)).toEqual([NOTE, 'The inventory has 2 more such cases.'])
})
