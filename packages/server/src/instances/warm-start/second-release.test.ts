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
