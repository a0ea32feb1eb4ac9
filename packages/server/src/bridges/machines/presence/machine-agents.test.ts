import { describe, expect, test } from 'vitest'
import { MachineReports } from './machine-reports.ts'
import { setUpAgents } from '../../../testing/catalog/machine-agents.ts'
import { MINUTE_MS } from './testing/set-up.ts'

const PAIR =
  'The inventory has the machines "WEB-4" and "web-4", whose names differ only in letter case; if they are one machine, delete all but one of them, and otherwise rename one.'

describe('a hostname in another letter case', () => {
  test.each([
    ['WEB-4', 'web-4'],
    ['web-4', 'WEB-4'],
  ])('%s is the machine of the agent %s, until the agent stops', async (hostname, id) => {
    const s = await setUpAgents({ deadAfterMs: 10_000 })
    await s.add('a', { hostname })
    expect(s.catalog.machines.agentRules(id).namespaces).toEqual(['a'])
    await s.runs(id, '10.0.0.4')
    expect([s.inventory(), s.statuses(id)]).toEqual([[`a ${hostname}`], ['online']])
    s.cancel(id)
    await s.pass(MINUTE_MS / 2)
    expect(s.statuses(id)).toEqual(['dead'])
  })

  test("gives its spelling to the agent's row in the pool, whose ip still follows", async () => {
    const s = await setUpAgents()
    await s.runs('web-4', '10.0.0.4')
    await s.add('a', { hostname: 'WEB-4' })
    await s.clock.advance(12_000)
    expect([s.inventory(), await s.agentKeys()]).toEqual([['a WEB-4', 'pool WEB-4'], ['a/WEB-4']])
    await s.runs('web-4', '10.0.0.5')
    expect(s.ips('web-4').sort()).toEqual(['10.0.0.5', undefined])
    expect(s.statuses('web-4')).toEqual(['online', 'online'])
  })

  test('does not keep a machine in the pool from the leaves that match its agent', async () => {
    const s = await setUpAgents()
    await s.add('pool', { hostname: 'WEB-4', rack: 'r1' })
    await s.add('pool', { hostname: 'web-5' })
    await s.add('a', { hostname: 'WEB-6' })
    await s.catalog.namespaces.create('', { name: 'web', kind: 'leaf', match: '^web-' })
    await s.catalog.namespaces.create('', { name: 'later', kind: 'leaf', match: '-4' })
    expect(s.catalog.machines.agentRules('web-4').namespaces).toEqual(['pool', 'web'])
    for (const id of ['web-4', 'web-5', 'web-6']) await s.runs(id, '10.0.0.4')
    expect(s.inventory()).toEqual(['a WEB-6', 'pool WEB-4', 'pool web-5', 'web WEB-4'])
    expect(s.rows('web-4')[1]).toEqual({ hostname: 'WEB-4', rack: 'r1', status: 'online' })
  })

  test('stays online if a node of an earlier release registers its agent again', async () => {
    const s = await setUpAgents({ deadAfterMs: 5_000 })
    await s.add('a', { hostname: 'WEB-4' })
    await s.runs('web-4', '10.0.0.4')
    await s.addAsEarlierRelease({ hostname: 'web-4', ip: '10.0.0.4', status: 'online' })
    await s.pass(MINUTE_MS / 2)
    expect([s.statuses('WEB-4'), await s.notes()]).toEqual([['online'], [PAIR]])
  })

  test('is the same machine if the instance with the previous name has its address', async () => {
    const s = await setUpAgents()
    await s.runs('WEB-4', '10.0.0.4')
    await s.runs('web-4', '10.0.0.4')
    expect(s.inventory()).toEqual(['pool WEB-4'])
  })

  test("is the machine of lodastack's agent, unless the serial numbers differ", async () => {
    const s = await setUpAgents()
    const { catalog, clock, plane: instances } = s
    const options = { catalog, clock, instances, reportTtlMs: MINUTE_MS, registers: true }
    const reports = new MachineReports(options)
    await s.add('a', { hostname: 'WEB-4', sn: '4' })
    await s.add('a', { hostname: 'WEB-5', sn: '5' })
    const ips = { oldIps: ['10.0.0.1'], newIps: ['10.0.0.2'] }
    const report = { ...ips, sn: '4', isUpdate: false, isProxy: false, agent: {} }
    const named = (name: string) => ({ ...report, oldHostname: name, newHostname: name })
    await reports.report({ ...named('web-4'), isUpdate: true })
    await reports.report(named('web-5'))
    expect(s.inventory()).toEqual(['a WEB-4', 'a WEB-5', 'pool web-5'])
    expect(s.ips('WEB-4')).toEqual(['10.0.0.2'])
    await reports.report({ ...named('web-4'), newHostname: 'db-4' })
    expect(s.inventory()).toEqual(['a WEB-5', 'a db-4', 'pool web-5'])
  })
})

describe('two machines stay apart', () => {
  test.each([
    ['web.4', []],
    ['WEB-4', [PAIR]],
  ])('if %s and web-4 each have an agent', async (other, notes) => {
    const s = await setUpAgents()
    const metadata = { 'rollcall.bridges': '172.17.0.1/16' }
    await s.runs('web-4', '10.0.0.1,172.17.0.1', { metadata })
    await s.runs(other, '10.0.0.2,172.17.0.1', { metadata })
    expect([s.ips('web-4'), s.ips(other)]).toEqual([['10.0.0.1'], ['10.0.0.2']])
    expect(await s.notes()).toEqual(notes)
  })

  test('if an earlier release has stored both, until one is deleted', async () => {
    const s = await setUpAgents()
    await s.add('a', { hostname: 'WEB-4' })
    await s.addAsEarlierRelease({ hostname: 'web-4', ip: '10.0.0.4' })
    await s.runs('web-4', '10.0.0.4')
    await s.clock.advance(12_000)
    expect([s.statuses('WEB-4'), s.statuses('web-4')]).toEqual([[undefined], ['online']])
    expect(await s.notes()).toEqual([PAIR])
    await s.catalog.machines.remove('web-4')
    await s.runs('web-4', '10.0.0.4')
    expect([s.inventory(), s.statuses('WEB-4')]).toEqual([['a WEB-4'], ['online']])
  })

  test('if both are in the pool, or a user has moved the first one', async () => {
    const s = await setUpAgents()
    await s.runs('web-4', '10.0.0.4')
    await s.runs('web-5', '10.0.0.5')
    const transfer = { type: 'machine', ids: [s.idOf('web-5')], from: 'pool', to: 'b' }
    await s.catalog.resources.move(transfer)
    await s.add('pool', { hostname: 'WEB-4' })
    await s.add('a', { hostname: 'WEB-5' })
    await s.clock.advance(12_000)
    expect(s.inventory()).toEqual(['a WEB-5', 'b web-5', 'pool WEB-4', 'pool web-4'])
  })
})
