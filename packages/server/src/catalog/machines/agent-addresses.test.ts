import { describe, expect, onTestFinished, test } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { COMMIT_LIMITS } from '../engine.ts'
import type { AddressReport } from './agent-addresses.ts'

async function setUp() {
  const t = await setUpCatalog()
  onTestFinished(async () => {
    await t[Symbol.asyncDispose]()
  })
  const { machines, namespaces, resources } = t.catalog
  const { addresses } = machines
  for (const name of ['a', 'b']) await namespaces.create('', { name, kind: 'leaf' })
  const reportOf = (ip: string, more: Partial<AddressReport> = {}): AddressReport => ({
    hostname: 'pay-1',
    id: 'pay-1',
    ip,
    atMs: t.clock.wallMs(),
    isReachable: true,
    isListedIn: (stored) => stored === ip,
    ...more,
  })
  const plan = (ip: string, more?: Partial<AddressReport>) =>
    addresses.plan(reportOf(ip, more), () => false)
  return {
    clock: t.clock,
    machines,
    addresses,
    reportOf,
    plan,
    changeFor: (ip: string, more?: Partial<AddressReport>) =>
      plan(ip, more) ?? expect.fail('the report changes nothing'),
    addAsAgent: (ip: string, hostname = 'pay-1') =>
      machines.register(hostname, { ip }, { report: reportOf(ip, { hostname, id: hostname }) }),
    addAsUser: (ns: string, properties: Record<string, string>) =>
      resources.add({ type: 'machine', ns }, { properties: { hostname: 'pay-1', ...properties } }),
    ips: () => machines.find('pay-1').map(({ ns, properties }) => `${ns} ${properties['ip']}`),
  }
}

test('a report changes nothing if its machine is unknown or current', async () => {
  const s = await setUp()
  expect(s.plan('10.0.0.1')).toBeUndefined()
  await s.addAsAgent('10.0.0.1')
  expect([s.plan('10.0.0.1'), s.plan('10.0.0.1,10.0.5.1')]).toEqual([undefined, undefined])
})

test('a new address is written only into the rows that follow the agent', async () => {
  const s = await setUp()
  await s.addAsAgent('10.0.0.1')
  await s.addAsUser('a', { ip: '10.0.0.9' })
  await s.addAsUser('b', {})

  await s.addresses.write(s.changeFor('10.0.0.2'))

  expect(s.ips().sort()).toEqual(['a 10.0.0.9', 'b undefined', 'pool 10.0.0.2'])
  expect(s.plan('10.0.0.2')).toBeUndefined()
})

test("a report for a user's row changes only the agent's record", async () => {
  const s = await setUp()
  await s.addAsUser('a', { ip: '10.0.0.9' })
  const change = s.changeFor('10.0.0.1', { id: 'PAY-1' })
  expect(change).toMatchObject({ revision: 0, patch: undefined })
  expect(s.addresses.agentOf('pay-1')).toBeUndefined()

  await s.addresses.note([change])

  expect([s.ips(), s.addresses.agentOf('pay-1')]).toEqual([['a 10.0.0.9'], 'PAY-1'])
  expect(s.plan('10.0.0.1')).toBeUndefined()
})

test('a lost address is remembered, so that it replaces its successor when it returns', async () => {
  const s = await setUp()
  await s.addAsAgent('10.0.0.1')
  await s.addresses.write(s.changeFor('10.0.0.2'))
  expect(s.plan('10.0.0.2,10.0.0.1')?.patch).toEqual({ ip: '10.0.0.1' })
})

test('a report from a machine whose network is down replaces no earlier report', async () => {
  const s = await setUp()
  await s.addAsAgent('10.0.0.1')
  expect(s.plan('127.0.0.1', { isReachable: false })).toBeUndefined()
})

test('an ip is not set back by a node that still has an older report, for five minutes', async () => {
  const s = await setUp()
  const atMs = s.clock.wallMs()
  await s.addAsAgent('10.0.0.2')
  const patchAt = (reportedMs: number) => s.plan('10.0.0.1', { atMs: reportedMs })?.patch
  s.clock.advanceNow(299_999)
  expect([patchAt(atMs - 1), patchAt(atMs)]).toEqual([undefined, { ip: '10.0.0.1' }])
  s.clock.advanceNow(1)
  expect(patchAt(atMs - 1)).toEqual({ ip: '10.0.0.1' })
})

test('a report with a time far in the future does not block later reports', async () => {
  const s = await setUp()
  await s.addAsAgent('10.0.0.1')
  await s.addresses.write(s.changeFor('10.0.0.2', { atMs: s.clock.wallMs() + 300_000 }))
  expect(s.plan('10.0.0.3')?.patch).toEqual({ ip: '10.0.0.3' })
})

test('an ip is not overwritten by a change that was planned before the last one', async () => {
  const s = await setUp()
  await s.addAsAgent('10.0.0.1')
  const late = s.changeFor('10.0.0.7')
  await s.addresses.write(s.changeFor('10.0.0.2'))

  await expect(s.addresses.write(late)).rejects.toMatchObject({ code: 'revision_conflict' })
  await s.addresses.note([late])

  expect(s.ips()).toEqual(['pool 10.0.0.2'])
  expect(s.machines.find('pay-1').map((row) => s.machines.isFromAgent(row))).toEqual([true])
})

test('more records than fit into a commit are noted, and swept if they have no machine', async () => {
  const s = await setUp()
  await s.addAsAgent('10.0.0.1')
  const names = Array.from({ length: COMMIT_LIMITS.compares + 1 }, (_, at) => `m${at}`)
  const recorded = () => ['pay-1', ...names].filter((name) => s.addresses.agentOf(name))
  const reports = names.map((hostname) => s.reportOf('10.0.0.2', { hostname }))

  await s.addresses.note(reports.map((report) => ({ report, revision: 0, patch: undefined })))
  expect(recorded()).toEqual(['pay-1', ...names])

  await s.addresses.sweep()
  expect(recorded()).toEqual(['pay-1'])
})

describe('a machine that a user has added in another letter case', () => {
  async function setUpNamesakes() {
    const s = await setUp()
    await s.addAsAgent('10.0.0.1')
    await s.addAsUser('a', { hostname: 'PAY-1' })
    return s
  }

  test("gives its spelling to the agent's row in the pool", async () => {
    const s = await setUpNamesakes()
    await s.addresses.write(s.changeFor('10.0.0.1'))
    const names = Array.from(s.machines.all(), ({ properties }) => properties['hostname'])
    expect([names, s.addresses.agentOf('PAY-1')]).toEqual([['PAY-1', 'PAY-1'], 'pay-1'])
  })

  test('is noted once, and stays apart, if an agent runs under its name', async () => {
    const s = await setUpNamesakes()
    const change = s.addresses.plan(s.reportOf('10.0.0.1'), (name) => name === 'PAY-1')
    expect(change).toMatchObject({ patch: undefined })
    await s.addresses.note([change ?? expect.unreachable()])
    expect(s.plan('10.0.0.1')).toBeUndefined()
  })

  test.each([
    ['a third spelling', 'b', 'Pay-1'],
    ["the agent's spelling in a leaf", 'b', 'pay-1'],
    ["the user's spelling in the pool", 'pool', 'PAY-1'],
  ])('stays apart if the inventory also has %s', async (...[, ns, hostname]) => {
    const s = await setUpNamesakes()
    const planned = s.changeFor('10.0.0.1')
    await s.addAsUser(ns, { hostname })
    expect(s.changeFor('10.0.0.1').patch).toBeUndefined()
    await expect(s.addresses.write(planned)).rejects.toMatchObject({ code: 'revision_conflict' })
  })
})
