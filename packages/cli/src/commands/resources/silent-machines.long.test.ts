import { MACHINE_SERVICE } from '@rollcall/protocol'
import { accessText } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'

const LIST = ['resource', 'list', 'machine']
const add = (id: string, status = 'online') =>
  `resource add machine hostname=${id} status=${status} --ns pool --id ${id}`.split(' ')

test('list and get warn of online machines whose agent is overdue or missing', async () => {
  await using r = await openRegistry()
  const agent = (id: string, env: string) =>
    r.t.plane.register({ ref: { env, service: MACHINE_SERVICE, id }, facts: { addresses: [] } })
  agent('late', 'default')
  r.t.run(80_000)
  agent('Well.', 'other')
  for (const id of ['gone', 'late', 'well']) await r.run(add(id))
  await r.run(add('off', 'offline'))

  expect(await r.run(LIST)).toMatchObject({
    code: 0,
    err: ['No agent sends heartbeats for 2 machines with the status online: gone, late.'],
  })
  expect((await r.run(['resource', 'get', 'machine', 'gone'])).err).toHaveLength(1)
  expect((await r.run(['resource', 'get', 'machine', 'well'])).err).toEqual([])
  expect((await r.run([...LIST, '--json'])).err).toEqual([])
})

test('a caller who may not read the agents is not told that they are missing', async () => {
  const access = accessText({ team: [{ area: 'namespaces', prefix: '', may: 'write' }] })
  await using r = await openRegistry({ access })
  const env = { ROLLCALL_TOKEN: 'team' }
  await r.run(add('a'), { env })
  expect(await r.run(LIST, { env })).toMatchObject({ out: { length: 2 }, err: [] })
})
