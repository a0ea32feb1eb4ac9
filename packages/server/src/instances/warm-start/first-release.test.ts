import { copyFileSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { setUp } from './testing/set-up.ts'

/** Written by a node of the first release: see `first-release/README.md`. */
const FILE = new URL('../../testing/first-release/instances.ndjson', import.meta.url).pathname
const WRITTEN_AT_MS = 1_797_826_300_060

test('loads the instances of the first release, and writes them in the same form', async () => {
  const { path, clock, node: newNode } = setUp()
  clock.bendWall(WRITTEN_AT_MS - clock.wallMs())
  copyFileSync(FILE, path())
  const node = newNode()
  await node.load()
  const all = [...node.plane.core.table.entries()].map(({ id, record }) => [id, record])
  expect(Object.fromEntries(all)).toMatchObject({
    'web-1': {
      content: {
        hostname: 'host-1',
        addresses: ['http://10.0.0.5:8080', 'grpc://10.0.0.5:9090'],
        version: '1.4.2',
        weight: 3,
        tags: ['blue', 'eu'],
        metadata: { Team: 'Größe "x"', zone: 'a' },
        status: 'down',
        ttlMs: 120_000,
        statusReason: '',
        unknownFacts: [],
      },
    },
    'web-2': { override: { value: 'out_of_service' } },
    'web-3': { content: { metadata: { a: '1', b: '2' } } },
  })

  await node.stop()
  expect(instancesIn(path())).toEqual(instancesIn(FILE))
})

/** The lines between the header and the end line, which contain the time of writing. */
function instancesIn(file: string) {
  return readFileSync(file, 'utf8').trimEnd().split('\n').slice(1, -1)
}
