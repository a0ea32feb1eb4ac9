import { copyFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { encodeMessage, MessageDecoder } from '../replication/wire/message-codec.ts'
import { FIRST_PEER_VERSION } from '../replication/wire/peer-version.ts'
import { encodeInstance, InstanceDecoder } from '../warm-start/codec.ts'
import { setUp } from '../warm-start/testing/set-up.ts'
import { overrideNote } from '../reads/history.ts'
import { overrideProtocol, stampThrough, storedOverrideProtocol } from './override-origin.ts'

const NAME = 'instances-journal-0.ndjson'
/** Written by release 0.4.0. An update of Nacos disabled both instances; an operator then undrained and drained the second. */
const FILE = new URL(`../../testing/fourth-release/${NAME}`, import.meta.url).pathname
const WRITTEN_AT_MS = 1_798_500_660_000

test('the overrides of release 0.4.0 end as they did there', async () => {
  const { path, clock, node: newNode } = setUp()
  clock.bendWall(WRITTEN_AT_MS - clock.wallMs())
  copyFileSync(FILE, path(NAME))
  const node = newNode()
  await node.load()
  const left = []
  for (const address of ['10.0.0.5:1', '10.0.0.5:2']) {
    const sent = { env: 'default', service: 'shop', id: address }
    const ref = node.plane.names.atAddress(sent, { protocol: 'nacos' })
    await node.plane.cancelAnywhere(ref, undefined, { protocol: 'nacos' })
    left.push([ref.id, node.entry({ ...ref, zone: 'default' })?.record.override?.value])
  }

  expect(left).toEqual([
    ['10.0.0.5:1/None', null],
    ['10.0.0.5:2/None', 'out_of_service'],
  ])
})

test('the files and messages of the first release carry the protocol of an override', () => {
  const t = setUpPlane()
  t.register()
  const key = t.plane.resolve(t.ref())
  t.plane.set(key, { statusOverride: 'out_of_service', protocol: 'nacos' })
  const stored = { key, record: t.record() ?? expect.unreachable() }
  const sent = encodeMessage({ kind: 'zone-write', ...stored }, FIRST_PEER_VERSION)
  const copies = [
    new MessageDecoder().decode(sent),
    new InstanceDecoder().decode(encodeInstance(stored)),
  ]

  expect(copies.map((copy) => overrideProtocol((copy as typeof stored).record))).toEqual([
    'nacos',
    'nacos',
  ])
  expect(t.plane.explain(key).sentence).toContain('until it is deregistered with nacos')
})

test.each([[['nacos']], [[undefined, 'consul']]] as const)(
  'a deregistration through another protocol leaves the override of %j',
  async (protocols) => {
    const t = setUpPlane()
    t.register()
    for (const protocol of protocols)
      t.plane.set(t.ref(), { statusOverride: 'out_of_service', protocol })
    await t.plane.cancelAnywhere(t.ref(), undefined, { protocol: 'consul' })

    expect(t.record()?.override?.value).toBe('out_of_service')
  },
)

test('the origin is a name also on a node with the longest id', () => {
  expect(stampThrough({ at: 1, by: { node: 'n'.repeat(128), inc: 1 } }).by.node).toHaveLength(128)
})

test.for([
  { setBy: undefined, protocol: 'consul' },
  { setBy: 'nacos', protocol: 'nacos' },
  { setBy: 'operator', protocol: undefined },
])('a mark decides only if the catalog does not say who has set an override: %j', (row) => {
  expect(storedOverrideProtocol(row.setBy, { 'rollcall.maintenance': '' })).toBe(row.protocol)
})

/** Returns a plane with a drain whose stamp has this origin. */
function setUpEarlierDrain(node: string) {
  const t = setUpPlane()
  t.register()
  const over = { at: t.plane.core.stamps.next(undefined).at, by: { node, inc: 1 } }
  const entry = t.plane.core.table.find(t.plane.resolve(t.ref())) ?? expect.unreachable()
  t.plane.core.write(
    entry,
    { override: { over, value: 'out_of_service' } },
    overrideNote({ over, value: 'out_of_service' }),
  )
  return t
}

test.each([
  ['set-by:operator:n0', 'eureka', null],
  ['n0', 'eureka', null],
  ['set-by:operator:n0', 'consul', 'out_of_service'],
  ['set-by:nacos:n0', 'eureka', 'out_of_service'],
] as const)(
  'an earlier release has drained as %s: a deregistration with %s leaves %s',
  async (origin, protocol, left) => {
    const t = setUpEarlierDrain(origin)
    await t.plane.cancelAnywhere(t.ref(), undefined, { protocol })

    expect(t.record()?.override?.value).toBe(left)
  },
)

test('an operator takes over the drain of an earlier release, in a form that 0.5.0 reads', async () => {
  const t = setUpEarlierDrain('set-by:operator:n0')
  t.plane.set(t.ref(), { statusOverride: 'out_of_service' })
  await t.plane.cancelAnywhere(t.ref(), undefined, { protocol: 'eureka' })

  expect(t.record()?.override?.value).toBe('out_of_service')
  expect(t.record()?.override?.over.by.node).toMatch(/^set-by:operator:/)
})
