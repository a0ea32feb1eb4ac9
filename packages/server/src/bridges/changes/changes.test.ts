import { MACHINE_SERVICE, RegistryError, type AuditLine } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { bytesOf, type Right } from '../../operations/testing/set-up.ts'
import type { AuditSearch, FoundLine } from '../../security/index.ts'
import { linesOf, setUpRecording, type RecordingNode } from './testing/set-up.ts'

const PAGE = { limit: 100, since: 0 }

async function fill(t: RecordingNode): Promise<void> {
  const { kv, namespaces, resources, sentinelRules } = t.planes.catalog
  for (const team of ['pay', 'shop']) {
    t.register({ service: team })
    t.register({ service: MACHINE_SERVICE, id: `${team}-1` }, { addresses: [] })
    await kv.put(`${team}/limit`, bytesOf('1'))
    await sentinelRules.put({ app: team, kind: 'flow' }, [{ resource: 'r', count: 1 }])
    await namespaces.create('', { name: team, kind: 'leaf' })
    await resources.add({ type: 'machine', ns: team }, { properties: { hostname: `${team}-1` } })
  }
}

test.for<readonly [Right, readonly string[]]>([
  ['read services pay', ['pay a registered']],
  ['read keys pay/', ['pay/limit created']],
  ['read sentinel pay', ["pay Sentinel's flow rules changed"]],
  ['read namespaces pay', ['pay-1 a client added 1 machine', 'pay-1 agent registered']],
])('a caller with the right "%s" sees only its own rows', async ([right, lines]) => {
  await using t = await setUpRecording()
  await fill(t)

  const { changes } = await t.settled(t.as(right).changes.list(PAGE))

  expect(linesOf(changes).sort()).toEqual(lines)
})

test.for<readonly [readonly Right[], readonly string[]]>([
  [['read services infra.machine'], ['H1 agent registered', 'H1 drained', 'H1 agent deregistered']],
  [['read services infra.machine in test'], []],
  [['read services infra.machine', 'none services infra.machine in default'], []],
  [['read services pay'], []],
])('after an agent has stopped, a caller with %j sees %j', async ([rights, lines]) => {
  await using t = await setUpRecording()
  const ref = { env: 'default', zone: 'z1', service: MACHINE_SERVICE, id: 'H1' }
  t.register(ref, { addresses: [] })
  for (const name of ['H1', 'no-agent']) await t.planes.machineInstances.log.begin(name)
  await t.planes.machineInstances.log.end('no-agent')
  t.register({ service: 'no-agent' })
  t.plane.cancel(ref)

  const { changes } = await t.settled(t.as(...rights).changes.list(PAGE))

  expect(linesOf(changes)).toEqual(lines)
})

test.for<readonly [string, (t: RecordingNode) => unknown, boolean]>([
  ['the end of a drain', (t) => t.planes.machineInstances.log.end('h1'), true],
  ['a new weight', (t) => t.register({ service: 'pay' }, { weight: 7 }), true],
  ['new tags', (t) => t.register({ service: 'pay' }, { tags: ['new'] }), true],
  [
    'the end of an instance drain',
    async (t) => {
      const ref = { env: 'default', zone: 'z1', service: 'pay', id: 'a' }
      await t.planes.machineInstances.drains.drain(ref, 'h')
      await t.planes.machineInstances.drains.undrain(ref)
    },
    false,
  ],
  ['a registration', (t) => t.register({ service: 'shop' }), false],
])(
  'the filter for a person says whether it omits a change without an author: %s',
  async ([, change, warns]) => {
    await using t = await setUpRecording()
    t.register({ service: 'pay' })
    await t.planes.machineInstances.log.begin('h1')
    await change(t)
    const hasWarning = async (person?: string) => {
      const { gaps } = await t.settled(t.planes.changes.list({ ...PAGE, person }))
      return gaps.some((gap) => gap.startsWith('Some changes have no known author'))
    }

    expect([await hasWarning('bob'), await hasWarning()]).toEqual([warns, false])
  },
)

test('the list says if the audit log does not answer', async () => {
  const search = () => Promise.reject(new RegistryError('unavailable', 'The disk has failed.'))
  await using t = await setUpRecording({ auditLog: { write() {}, search } })
  await t.planes.catalog.kv.put('limit', bytesOf('1'))

  const { gaps } = await t.settled(t.planes.changes.list(PAGE))

  expect(gaps.at(-1)).toMatch(/^The audit log was not searched completely/)
})

test.for([1, 3, 25])('pages of %i rows have each row once', async (limit) => {
  await using t = await setUpRecording()
  await fill(t)
  for (let at = 0; at < 12; at += 1) {
    await t.planes.catalog.resources.add(
      { type: 'rack', ns: 'pay' },
      { properties: { name: `r${at}` } },
      { principal: `p${at}` },
    )
    t.register({ service: `s${at}` })
    if (at % 2 === 0) await Promise.all([t.clock.advance(1), t.catalog.clock.advance(1)])
  }
  const ids: string[] = []
  let after: string | undefined
  do {
    const page = await t.settled(t.planes.changes.list({ since: 0, limit, after }))
    ids.push(...page.changes.map(({ id }) => id))
    after = page.next
  } while (after !== undefined)

  expect([ids.length, new Set(ids).size]).toEqual([34, 34])
})

test('a row names the versions of a key only while its history has them', async () => {
  await using t = await setUpRecording()
  const { kv, kvHistory } = t.planes.catalog
  await kvHistory.keep('config/', 1)
  const revisions: number[] = []
  for (const value of ['1', '2', '3'])
    revisions.push((await kv.put('config/limit', bytesOf(value), { principal: 'ann' })).revision)

  const { changes } = await t.settled(t.planes.changes.list({ ...PAGE, person: 'AN' }))

  expect(changes.map(({ revision, earlierRevision }) => [revision, earlierRevision])).toEqual([
    [revisions[2], revisions[1]],
    [revisions[1], undefined],
    [undefined, undefined],
  ])
  expect(await t.told({ person: 'bob' })).toEqual([])
})

test('an author that only the audit log knows is shown only to its readers', async () => {
  const lines: Pick<AuditLine, 'name' | 'principal'>[] = [
    { name: 'limit', principal: 'ann' },
    { name: 'race', principal: 'ann' },
    { name: 'race', principal: 'bob' },
  ]
  const searches: AuditSearch[] = []
  const search = (asked: AuditSearch): Promise<FoundLine[]> => {
    searches.push(asked)
    const common = {
      time: new Date(t.clock.wallMs()).toISOString(),
      node: 'n1',
      by: 'token',
      operation: 'catalog.kv.put',
      result: 'ok',
    }
    return Promise.resolve(
      lines.map((line) => ({ line: { ...line, ...common }, place: [0, 0, 0, 0] })),
    )
  }
  await using t: RecordingNode = await setUpRecording({ auditLog: { write() {}, search } })
  for (const key of ['limit', 'race']) await t.planes.catalog.kv.put(key, bytesOf('1'))
  const read = (person: string | undefined, ...rights: Right[]) =>
    t.settled(t.as(...rights).changes.list({ ...PAGE, person }))

  expect(linesOf((await read(undefined, 'read keys', 'read operator')).changes)).toEqual([
    'limit created by ann',
    'race created',
  ])
  expect(linesOf((await read('bob', 'read keys', 'read operator')).changes)).toEqual([
    'race created',
  ])
  expect(linesOf((await read(undefined, 'read keys')).changes)).toEqual([
    'limit created',
    'race created',
  ])
  const hidden = await read('ann', 'read keys')
  expect(hidden.changes).toEqual([])
  expect(hidden.gaps.at(-1)).toMatch(/^Only a history or the audit log names the author/)
  expect(searches).toHaveLength(1)
})

test('an import of keys is one row, which a filter splits', async () => {
  await using t = await setUpRecording()
  for (let at = 0; at < 10; at += 1) await t.planes.catalog.kv.put(`app/eu/${at}`, bytesOf('1'))
  await t.planes.catalog.kv.put('other/a', bytesOf('1'))

  expect(await t.told()).toEqual(['app/eu/* 10 keys created', 'other/a created'])
  expect(await t.told({ prefix: 'app/' })).toHaveLength(10)
  expect(await t.told({ key: 'app/eu/1' })).toEqual(['app/eu/1 created'])
})

test('the list of a service has the keys that are named after it', async () => {
  await using t = await setUpRecording()
  for (const key of ['config/web', 'web/limit', 'nacos/web.yaml', 'config/webshop'])
    await t.planes.catalog.kv.put(key, bytesOf('1'))

  expect(await t.told({ service: 'web' })).toEqual([
    'config/web created',
    'web/limit created',
    'nacos/web.yaml created',
  ])
})

test('an empty list says since when it is complete', async () => {
  await using t = await setUpRecording()
  const startMs = t.clock.wallMs()

  const { changes, sources, gaps } = await t.settled(
    t.planes.changes.list({ limit: 1, kind: 'key' }),
  )

  expect([changes, sources]).toEqual([[], [{ source: 'keys', completeSince: startMs }]])
  expect(gaps[0]).toMatch(/^For keys and Sentinel rules, the list is complete only since 20/)
  expect(
    (await t.settled(t.planes.changes.list({ limit: 1, since: startMs }))).gaps.join(),
  ).not.toContain('complete only')
})

test('an env selects the rows of its services, and keeps those of keys', async () => {
  await using t = await setUpRecording()
  for (const env of ['prod', 'test']) t.register({ env, service: env })
  await t.planes.catalog.kv.put('limit', bytesOf('1'))

  expect((await t.told({ env: 'test' })).sort()).toEqual(['limit created', 'test a registered'])
  expect(await t.told()).toHaveLength(3)
})

test.for([
  [{ service: 'pay' }, /^nothing$/],
  [{ env: 'tset' }, /^No change of the period names the env "tset"/],
  [{}, /^nothing$/],
  [{ service: 'pya' }, /^No instance or change of the service "pya" in the env "\w+" is known/],
  [{ machine: 'pya-1' }, /^No machine "pya-1" is in the inventory, and no change names it/],
  [{ machine: 'pay-1' }, /^nothing$/],
] as const)('the list for %j says about its subject: %s', async ([filter, gap]) => {
  await using t = await setUpRecording()
  await fill(t)

  const { gaps } = await t.settled(t.planes.changes.list({ ...PAGE, ...filter }))

  expect(gaps.find((one) => one.includes('check the name')) ?? 'nothing').toMatch(gap)
})

test('an empty history of resources is complete only since the start of the node', async () => {
  await using t = await setUpRecording()

  const { sources } = await t.settled(t.planes.changes.list({ ...PAGE, kind: 'resource' }))

  expect(sources).toEqual([{ source: 'resources', completeSince: t.clock.wallMs() }])
})

test('the list warns while the node is cut off from the catalog, or is starting', async () => {
  await using t = await setUpRecording()
  const warnings = async () => {
    const { gaps } = await t.settled(t.planes.changes.list({ ...PAGE, kind: 'key' }))
    return gaps.filter((gap) => gap.includes('at present'))
  }
  expect(await warnings()).toEqual([])

  t.catalog.engine.cutOff()
  await t.catalog.clock.advance(0)
  await t.catalog.clock.advance(1_500)
  expect(await warnings()).toEqual([expect.stringContaining('does not follow the catalog')])

  t.plane.core.completeness.startOver(t.plane.core.time.nowMs())
  expect((await warnings())[1]).toContain('may lack instances of other nodes')
})
