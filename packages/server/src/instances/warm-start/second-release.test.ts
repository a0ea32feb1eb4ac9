import { copyFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { setUp } from './testing/set-up.ts'

const NAME = 'instances-journal-0.ndjson'
/** Written by release 0.2.0, which was killed after an override, a cancel and a registration. */
const FILE = new URL(`../../testing/second-release/${NAME}`, import.meta.url).pathname
const WRITTEN_AT_MS = 1_798_223_629_000

test('loads the journal of the second release, with its override and its cancel', async () => {
  const { path, clock, node: newNode } = setUp()
  clock.bendWall(WRITTEN_AT_MS - clock.wallMs())
  copyFileSync(FILE, path(NAME))
  const node = newNode()
  await node.load()
  const recordOf = (id: string) => node.entry({ service: 'shop', zone: 'default', id })?.record
  expect(node.ids('shop')).toEqual(['drained', 'new'])
  expect(recordOf('drained')?.override?.value).toBe('out_of_service')
  expect(recordOf('gone')?.life?.cancelled).toBe(true)
})

test('an instance with port 99999 loads, and can be renewed and cancelled but not added', async () => {
  const { path, clock, node: newNode } = setUp()
  clock.bendWall(1_798_263_392_000 - clock.wallMs())
  copyFileSync(FILE.replace(NAME, 'journal-with-port-99999.ndjson'), path(NAME))
  const node = newNode()
  await node.load()
  const ref = { env: 'default', service: 'shop', zone: 'default', id: 'odd' }
  const register = (port: number) => () =>
    node.plane.register({ ref, facts: { addresses: [`http://10.0.0.5:${port}`] } })
  expect(node.ids('shop')).toEqual(['odd'])
  node.plane.renew(ref)
  expect(register(99_999)).not.toThrow()
  expect(register(99_998)).toThrow('has the port 99998')
  node.plane.cancel(ref)
  expect(register(99_999)).toThrow('has the port 99999')
  expect(node.ids('shop')).toEqual([])
})
