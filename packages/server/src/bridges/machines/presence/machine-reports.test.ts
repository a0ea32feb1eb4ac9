import { expect, test } from 'vitest'
import { CALLERS } from '../../../security/index.ts'
import { setUpApp } from '../../../testing/index.ts'
import { memoryAudit } from '../../../testing/security/memory-audit.ts'
import { MachineReports } from './machine-reports.ts'

const FIRST = { newhostname: 'web-1', sn: 'A', oldiplist: ['10.0.0.1'], newiplist: ['10.0.0.1'] }
const RENAME = { ...FIRST, oldhostname: 'web-1', newhostname: 'web-2', update: true }
/** `RENAME` as the operation gets it. */
const PARSED = {
  oldHostname: 'web-1',
  newHostname: 'web-2',
  oldIps: [],
  newIps: [],
  sn: 'A',
  isUpdate: true,
  isProxy: false,
  agent: {},
}

async function setUp() {
  const auditLog = memoryAudit()
  const t = await setUpApp({ fronts: ['lodastack'], auditLog })
  const report = async (body: object) => (await t.ask('POST /api/v1/agent/report', { body })).status
  const lines = () =>
    auditLog.lines.map(({ action, name, to }) => [action, name, to].join(' ').trim())
  await report(FIRST)
  return { ...t, report, lines }
}

test('only a report that changes a machine gets an audit line', async () => {
  await using t = await setUp()
  const moved = { ...FIRST, newhostname: 'web-2', newiplist: ['10.0.0.2'], update: true }
  for (const body of [FIRST, { ...FIRST, version: '2' }, RENAME, RENAME, moved, moved]) {
    expect(await t.report(body)).toBe(200)
  }
  await t.report({ ...moved, update: false, newiplist: ['10.0.0.3'] })
  t.run(31 * 60_000)
  await t.report({ ...moved, update: false })
  expect(t.lines()).toEqual([
    'appear web-1',
    'rename web-1 web-2',
    'address web-2',
    'address web-2',
    'appear web-2',
  ])
})

test('equal renames at once all succeed, with one audit line', async () => {
  await using t = await setUp()
  const { machineReports } = t.operationsOf(CALLERS.anyone)
  await Promise.all(Array.from({ length: 12 }, () => machineReports.report(PARSED)))
  expect(t.lines()).toEqual(['appear web-1', 'rename web-1 web-2'])
})

test('equal renames succeed on two nodes at once', async () => {
  await using t = await setUp()
  await using other = await t.catalog.another('n2')
  const settings = { instances: t.plane, clock: t.clock, reportTtlMs: 60_000, registers: true }
  const nodes = [t.catalog, other].map(
    ({ catalog }) => new MachineReports({ ...settings, catalog }),
  )
  await Promise.all(nodes.map((node) => node.report(PARSED)))
  const { machines } = other.catalog
  expect([machines.find('web-1').length, machines.find('web-2').length]).toEqual([0, 1])
})
