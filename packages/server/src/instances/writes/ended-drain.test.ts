import { expect, test } from 'vitest'
import { recordingLog } from '../../testing/index.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { HOME, testNodes } from '../../testing/instances/replication-harness.ts'
import type { Patch } from '../record/record.ts'

const OUT = 'out_of_service'
const WARNING =
  'warn: another protocol ended the drain of an operator; if that was not intended, drain the instance again'
const PATCHES = {
  machine: { machineDrain: { machine: 'aa' } },
  drain: { statusOverride: OUT },
  up: { statusOverride: 'up' },
  undrain: { statusOverride: null, metadata: { a: '1' } },
  'nacos-out': { statusOverride: OUT, protocol: 'nacos' },
  'nacos-in': { statusOverride: null, protocol: 'nacos' },
  'nacos-weight': { weight: 2, protocol: 'nacos' },
  'eureka-up': { statusOverride: 'up', protocol: 'eureka' },
  'bilibili-in': { statusOverride: null, via: 'bilibili' },
  'bilibili-edit': { statusOverride: null, via: 'bilibili', metadata: { a: '1' } },
} as const satisfies Record<string, Patch>

type Request = keyof typeof PATCHES

function setUp() {
  const { log, lines } = recordingLog()
  const it = setUpPlane({ log })
  it.register()
  const send = (...requests: Request[]): void => {
    for (const name of requests) it.plane.set(it.ref(), PATCHES[name], { principal: name })
  }
  return { ...it, lines, send }
}

test.for<[Request[], string]>([
  [['drain', 'nacos-in'], 'nacos'],
  [['drain', 'eureka-up'], 'eureka'],
  [['drain', 'machine', 'nacos-in'], 'nacos'],
  [['drain', 'bilibili-edit'], 'bilibili'],
])('%j warns that %s has ended the drain', ([requests, protocol]) => {
  const { lines, send } = setUp()
  send(...requests)
  const [line = ''] = lines
  expect(lines).toHaveLength(1)
  expect(JSON.parse(line.replace(WARNING, ''))).toEqual({
    env: 'default',
    service: 'web',
    zone: 'z1',
    id: 'a',
    protocol,
    principal: requests.at(-1),
  })
})

test.for<[Request[]]>([
  [['drain', 'undrain']],
  [['drain', 'bilibili-in']],
  [['drain', 'nacos-weight']],
  [['drain', 'nacos-out', 'nacos-in']],
  [['nacos-out', 'eureka-up']],
  [['machine', 'nacos-in']],
  [['up', 'nacos-in']],
])('%j logs nothing', ([requests]) => {
  const { lines, send } = setUp()
  send(...requests)
  expect(lines).toEqual([])
})

test('does not warn of a drain of an earlier release, which the protocol may have set itself', () => {
  const { plane, entry, lines, send } = setUp()
  const override = { over: { at: plane.core.stamps.next().at, by: HOME }, value: OUT } as const
  plane.core.write(entry() ?? expect.unreachable(), { override })
  send('nacos-in')
  expect(lines).toEqual([])
})

test('only counts repetitions of the warning', () => {
  const { lines, send } = setUp()
  send('drain', 'nacos-in', 'drain', 'nacos-in')
  expect(lines).toHaveLength(1)
})

test('warns of the drain of an instance at another site', async () => {
  const { start, run } = testNodes()
  const east = start('east', [], { zone: 'east' })
  const west = start('west', ['east'], { zone: 'west' })
  const ref = { env: 'default', service: 'web', zone: 'east', id: 'a' }
  east.plane.register({ ref, facts: { addresses: [] } })
  east.plane.set(ref, PATCHES.drain)
  run(10_000)

  const setting = west.plane.setAnywhere(ref, PATCHES['nacos-in'], { principal: 'ci' })
  run(500)
  await setting

  expect(west.logged.filter((line) => line.startsWith(WARNING))).toEqual([
    expect.stringContaining('"protocol":"nacos","principal":"ci"'),
  ])
})
