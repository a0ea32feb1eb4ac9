import { describe, expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { testNodes, WALL_MS, type TestNode } from '../../testing/instances/replication-harness.ts'
import type { InstancePlane } from '../plane.ts'
import { clientValuesOf, clientValuesText, isClientValues } from './edits.ts'
import type { FactsRequest } from './facts.ts'
import { contentOf } from './record.ts'
import { exactWeightOf } from './weight.ts'
import { ConnectedRecords } from '../writes/connected.ts'

const REF = { env: 'default', service: 'web', id: 'a' }
const CLIENT = { weight: 9, metadata: { color: 'blue', old: '1' } }
const PATCH = { weight: 1, metadata: { color: 'green', old: null, canary: 'yes' } }
const EDITED = {
  weight: 1,
  metadata: { color: 'green', canary: 'yes' },
  client: { weight: 9, metadata: { color: 'blue', old: '1', canary: null } },
}
const UNEDITED = { ...CLIENT, client: {} }

function editedMetadata(metadata: object, ofClient: object) {
  return { weight: 1, metadata, client: { weight: 9, metadata: ofClient } }
}

function valuesIn(plane: InstancePlane) {
  const { content } = plane.instance(REF).instance.record
  const { at: _at, ...client } = clientValuesOf(content)
  return { weight: exactWeightOf(content), metadata: content.metadata, client }
}

function setUp({
  hasSession = true,
  facts = {},
}: { hasSession?: boolean; facts?: Partial<FactsRequest> } = {}) {
  const it = setUpPlane()
  const session = hasSession ? it.clock.wallMs() : undefined
  const again = (more: Partial<FactsRequest> = {}, as = session) =>
    it.register({}, { ...CLIENT, ...facts, ...more }, as)
  again()
  it.plane.set(REF, PATCH)
  return { ...it, session, again, values: () => valuesIn(it.plane) }
}

describe.for([true, false])('a client with a session: %s', (hasSession) => {
  test('the values of an operator hold while a check fails and passes', () => {
    const it = setUp({ hasSession })
    for (const status of ['down', 'up', 'up'] as const) {
      expect(it.again({ status }).instance.record.content.status).toBe(status)
      expect(it.values()).toEqual(EDITED)
    }
    const { revision } = it.plane.stats()
    expect(it.again().isRenewal).toBe(true)
    expect(it.plane.stats().revision).toBe(revision)
  })

  test('they hold when the client returns soon after an eviction', () => {
    const it = setUp({ hasSession })
    it.run(90_000 + 55_000)
    expect(it.again().created).toBe(true)
    expect(it.values()).toEqual(EDITED)
  })

  test('a late return after an eviction is a new process, unless its session says otherwise', () => {
    const it = setUp({ hasSession })
    it.run(90_000 + 65_000)
    it.again()
    expect(it.values()).toEqual(hasSession ? EDITED : UNEDITED)
  })

  test('they end with a cancel', () => {
    const it = setUp({ hasSession })
    it.plane.cancel(REF)
    it.again({}, it.session && it.session + 1)
    expect(it.values()).toEqual(UNEDITED)
  })
})

test('the values of an operator hide the new values of a client with a session', () => {
  const it = setUp()
  it.again({ weight: 5, metadata: { color: 'red', added: '2' } })
  expect(it.values()).toEqual({
    weight: 1,
    metadata: { color: 'green', canary: 'yes', added: '2' },
    client: { weight: 5, metadata: { color: 'red', canary: null } },
  })
})

test('they hold when a client with a session has had the same values for a while', () => {
  const it = setUp()
  it.again({ weight: 1, metadata: { color: 'green', old: '1' } })
  it.plane.set(REF, { metadata: { canary: 'yes' } })
  it.again()
  expect(it.values()).toEqual(EDITED)
})

describe('a client without a session', () => {
  test.for([
    {
      change: 'the weight',
      sent: { weight: 5 },
      expected: { ...EDITED, weight: 5, client: { metadata: EDITED.client.metadata } },
    },
    {
      change: 'a value',
      sent: { metadata: { color: 'red', old: '1' } },
      expected: editedMetadata({ color: 'red', canary: 'yes' }, { old: '1', canary: null }),
    },
    {
      change: 'a key that the operator has removed',
      sent: { metadata: { color: 'blue', old: '2' } },
      expected: editedMetadata({ ...EDITED.metadata, old: '2' }, { color: 'blue', canary: null }),
    },
    {
      change: 'a key by sending it for the first time',
      sent: { metadata: { ...CLIENT.metadata, canary: '' } },
      expected: editedMetadata({ color: 'green', canary: '' }, CLIENT.metadata),
    },
    {
      change: 'a key by omitting it',
      sent: { metadata: { old: '1' } },
      expected: editedMetadata({ canary: 'yes' }, { old: '1', canary: null }),
    },
    {
      change: 'only a key that the operator has not set',
      sent: { metadata: { ...CLIENT.metadata, added: '2' } },
      expected: editedMetadata({ ...EDITED.metadata, added: '2' }, EDITED.client.metadata),
    },
  ])('changes $change, and the other values of the operator stay', ({ sent, expected }) => {
    const it = setUp({ hasSession: false })
    it.again(sent)
    expect(it.values()).toEqual(expected)
    expect(it.again(sent).isRenewal).toBe(true)
    expect(it.values()).toEqual(expected)
  })

  test('takes a field back by changing only the fraction of its weight', () => {
    const it = setUp({ hasSession: false })
    it.again({ metadata: { ...CLIENT.metadata, 'rollcall.weight': '9.25' } })
    expect(it.values().weight).toBe(9.25)
  })

  test('owns the fields again after it has registered the values of the operator', () => {
    const it = setUp({ hasSession: false })
    it.again({ weight: 1, metadata: EDITED.metadata })
    expect(it.values()).toEqual({ ...EDITED, client: {} })
    expect(it.plane.explain(REF).sentence).not.toContain('operator')
    it.again()
    expect(it.values()).toEqual(UNEDITED)
  })

  test('changes its values when it returns soon after an eviction', () => {
    const it = setUp({ hasSession: false })
    it.run(90_000 + 55_000)
    expect(it.again({ weight: 5 }).created).toBe(true)
    expect(it.values()).toMatchObject({ weight: 5, metadata: EDITED.metadata })
  })

  test('keeps a value that it has taken back when the next overlay replaces the last one', () => {
    const it = setUp({ hasSession: false })
    it.plane.set(REF, { overlay: { lane: 'grey', owner: 'ann' } })
    it.again({ metadata: { ...CLIENT.metadata, lane: 'grey' } })
    it.plane.set(REF, { overlay: {} })
    expect(it.values()).toEqual({ ...EDITED, metadata: { ...EDITED.metadata, lane: 'grey' } })
  })
})

test.for([
  { tags: ['agent'], pid: '7', weight: 1 },
  { tags: ['agent'], pid: '8', weight: 5 },
  { tags: [], pid: '8', weight: 1 },
])('a running agent changes a value only for a new process: %j', ({ tags, pid, weight }) => {
  const it = setUp({ facts: { tags, metadata: { pid: '7' } } })
  it.again({ weight: 5, metadata: { pid } })
  expect(it.values()).toMatchObject({ weight, metadata: { canary: 'yes' } })
})

test('a new process starts with its own values', () => {
  const it = setUp()
  it.again({}, it.clock.wallMs() + 1)
  expect(it.values()).toEqual(UNEDITED)
})

test.for([
  { tags: ['agent'], pid: '7', weight: 1 },
  { tags: ['agent'], pid: '8', weight: 9 },
  { tags: [], pid: '7', weight: 9 },
])('a new agent keeps them for a program that still runs: %j', ({ tags, pid, weight }) => {
  const it = setUp({ facts: { tags, metadata: { pid: '7' } } })
  it.again({ metadata: { pid } }, it.clock.wallMs() + 1)
  expect(it.values().weight).toBe(weight)
})

test('an operator gives the fields back to the client', () => {
  const it = setUp()
  it.plane.set(REF, { weight: null, metadata: { ...CLIENT.metadata, canary: null } })
  expect(it.values()).toEqual(UNEDITED)
  it.again({ weight: 4, metadata: { color: 'red' } })
  expect(it.values()).toEqual({ weight: 4, metadata: { color: 'red' }, client: {} })
})

test('the weight of the client holds if an operator has set it too', () => {
  const it = setUp()
  it.plane.set(REF, { weight: 9 })
  it.plane.set(REF, { metadata: { more: '1' } })
  it.again({ weight: 2 })
  expect(it.values()).toMatchObject({ weight: 9, client: { weight: 2 } })
})

test('a reset also restores a weight in the metadata', () => {
  const it = setUp({ facts: { metadata: { weight: '9' } } })
  it.plane.set(REF, { weight: 2, metadata: { weight: '2' } })
  it.plane.set(REF, { weight: null })
  expect(it.values()).toMatchObject({ weight: 9, metadata: { weight: '9' } })
})

test('fractions of the client and of the operator stay apart', () => {
  const it = setUp()
  it.again({ weight: 1, metadata: { 'rollcall.weight': '0.5' } })
  expect(it.values()).toMatchObject({ weight: 1, client: { weight: 0.5 } })
  it.plane.set(REF, { weight: 0.1 })
  it.plane.set(REF, { metadata: null })
  expect(it.values()).toMatchObject({ weight: 0.1, client: { weight: 0.5 } })
  expect(it.record()?.content?.weight).toBe(1)
  expect(it.plane.set(REF, { weight: null }).record.content.metadata).toEqual({
    'rollcall.weight': '0.5',
  })
})

test('a new connection that registers another weight replaces that of an operator', () => {
  const it = setUpPlane()
  const records = new ConnectedRecords(it.plane.core)
  const connect = (weight: number) =>
    records.write(records.prepare({ ref: REF, facts: { addresses: [], ...CLIENT, weight } }))
  connect(9)
  it.plane.set(REF, PATCH)
  connect(5)
  expect(valuesIn(it.plane)).toMatchObject({ weight: 5, metadata: EDITED.metadata })
})

test('a patch of release 0.4.0 holds when a client connects again', () => {
  const it = setUpPlane()
  const records = new ConnectedRecords(it.plane.core)
  const connect = () =>
    records.write(records.prepare({ ref: REF, facts: { addresses: [], ...CLIENT } }))
  connect()
  const { record } = it.plane.set(REF, PATCH)
  const entry = it.entry() ?? expect.unreachable()
  it.plane.core.setRecord(entry, { ...record, content: { ...record.content, clientValues: '' } })
  connect()
  expect(valuesIn(it.plane)).toEqual(EDITED)
})

test('a patch holds through a reconnect after release 0.4.0 has stored it as the values of the client', () => {
  const it = setUpPlane()
  const records = new ConnectedRecords(it.plane.core)
  const connect = () =>
    records.write(records.prepare({ ref: REF, facts: { addresses: [], ...CLIENT } }))
  connect()
  const { record } = it.plane.set(REF, PATCH)
  const entry = it.entry() ?? expect.unreachable()
  const clientValues = JSON.stringify({ at: 1, ...PATCH })
  it.plane.core.setRecord(entry, { ...record, content: { ...record.content, clientValues } })
  connect()
  expect(valuesIn(it.plane)).toEqual(EDITED)
})

test('a patch in the name of the client ends with its next registration', () => {
  const it = setUp()
  it.plane.set(REF, { metadata: { serial: '1' }, isOfClient: true })
  expect(it.values()).toEqual({ ...EDITED, metadata: { ...EDITED.metadata, serial: '1' } })
  it.again()
  expect(it.values()).toEqual(EDITED)
})

test('keys of an operator beside the most that a client may have block no registration and no weight', () => {
  const it = setUp()
  it.again({ metadata: Object.fromEntries(Array.from({ length: 128 }, (_, at) => [at, ''])) })
  it.plane.set(REF, { weight: 3 })
  expect(Object.keys(it.values().metadata)).toHaveLength(130)
  expect(() => it.plane.set(REF, { metadata: { more: '' } })).toThrow(/metadata pairs/)
})

test.for([
  ['', true],
  ['{"at":1,"weight":0,"metadata":{"a":null,"b":""}}', true],
  [null, false],
  ['[', false],
  ['{}', false],
  ['{"at":1,"weight":-1}', false],
  ['{"at":1,"weight":"1"}', false],
  ['{"at":1,"metadata":1}', false],
  ['{"at":1,"metadata":{"a":1,"b":""}}', false],
])('a peer sends the values %j, which are valid: %s', ([text, isValid]) => {
  expect(isClientValues(text)).toBe(isValid)
})

test('an instance without edits stores nothing, and a fraction counts only as the weight', () => {
  expect(clientValuesText(CLIENT, CLIENT)).toBe('')
  expect(clientValuesOf({ clientValues: '' })).toEqual({ at: 0 })
  const edited = { weight: 1, metadata: { ...CLIENT.metadata, 'rollcall.weight': '0.5' } }
  expect(clientValuesText(CLIENT, edited)).toBe('{"at":0,"weight":9}')
})

describe('in a cluster', () => {
  function setUpCluster({ hasSession = true } = {}) {
    const session = hasSession ? WALL_MS : undefined
    const world = testNodes()
    const [a, b, c] = [world.start('A', []), world.start('B', ['A']), world.start('C', ['A'])]
    const register = ({ plane }: TestNode, more: Partial<FactsRequest> = {}) =>
      plane.register({ ref: REF, facts: { addresses: [], ...CLIENT, ...more }, session })
    const contents = () => [a, b, c].map(({ plane }) => plane.instance(REF).instance.record.content)
    world.run(5_000)
    register(a)
    world.run(1_000)
    return { ...world, a, b, c, register, contents }
  }

  test('a patch holds against a later registration at a node that has not heard of it', () => {
    const it = setUpCluster()
    it.b.plane.set(REF, PATCH)
    it.a.plane.core.stamps.observe(it.b.plane.core.stamps.next().at)
    const { instance } = it.register(it.a, { status: 'down' })
    const content = instance.record.content.contentVersion.at
    it.run(1_000)
    const [first, ...others] = it.contents()
    expect(others).toEqual([first, first])
    expect(first?.status).toBe('down')
    expect(valuesIn(it.a.plane)).toEqual(EDITED)
    expect(() => it.a.plane.renew(REF, { session: WALL_MS, content })).not.toThrow()
  })

  test.for([
    { hasSession: false, delayMs: 0, weight: 5 },
    { hasSession: false, delayMs: 1_000, weight: 5 },
    { hasSession: true, delayMs: 0, weight: 1 },
  ])('all nodes agree after a client has sent another weight to another node: %j', (row) => {
    const it = setUpCluster(row)
    it.b.plane.set(REF, PATCH)
    if (row.delayMs > 0) it.run(row.delayMs)
    it.c.plane.core.stamps.observe(it.b.plane.core.stamps.next().at)
    it.register(it.c, { weight: 5 })
    it.run(1_000)
    const [first, ...others] = it.contents()
    expect(others).toEqual([first, first])
    expect(valuesIn(it.a.plane)).toMatchObject({ weight: row.weight, metadata: EDITED.metadata })
  })

  test('no node applies a patch again after a client has changed all of its fields', () => {
    const it = setUpCluster({ hasSession: false })
    it.b.plane.set(REF, { weight: 1 })
    it.run(1_000)
    it.register(it.a, { weight: 5 })
    it.register(it.a, { weight: 9 })
    it.run(1_000)
    expect(it.contents().map(({ weight }) => weight)).toEqual([9, 9, 9])
  })

  test('a reset holds in the same way', () => {
    const it = setUpCluster()
    it.b.plane.set(REF, { weight: 1 })
    it.run(1_000)
    it.b.plane.set(REF, { weight: null })
    it.a.plane.core.stamps.observe(it.b.plane.core.stamps.next().at)
    it.register(it.a, { weight: 4 })
    it.run(1_000)
    expect(it.contents().map(({ weight }) => weight)).toEqual([4, 4, 4])
  })

  test('the nodes restore a patch that an earlier release drops, and hide none of its registrations', () => {
    const it = setUpCluster()
    it.b.plane.set(REF, PATCH)
    it.run(1_000)
    const { core } = it.a.plane
    const registerAsBefore = (version: string): void => {
      const entry = core.table.find({ ...REF, zone: 'z1' }) ?? expect.unreachable()
      const content = entry.record.content ?? expect.unreachable()
      const stamp = core.stamps.next(content.contentVersion)
      const facts = { ...content, ...CLIENT, version, clientValues: '' }
      const versions = { ...content, contentVersion: stamp, clientVersion: stamp }
      core.write(entry, { content: contentOf(facts, versions) })
    }
    for (let round = 1; round <= 40; round += 1) {
      registerAsBefore(`v${round}`)
      it.run(round)
    }
    it.run(1_000)
    expect(it.contents().map(({ version }) => version)).toEqual(['v40', 'v40', 'v40'])
    expect(valuesIn(it.a.plane)).toEqual(EDITED)
  })

  test('a new process at another node starts with its own values', () => {
    const it = setUpCluster()
    it.b.plane.set(REF, PATCH)
    it.a.plane.register({ ref: REF, facts: { addresses: [], ...CLIENT }, session: WALL_MS + 1 })
    it.run(1_000)
    expect(valuesIn(it.b.plane)).toEqual(UNEDITED)
  })
})
