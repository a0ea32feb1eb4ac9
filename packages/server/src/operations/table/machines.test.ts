import { expect, test } from 'vitest'
import { rowsAbout, runCases, type Cases } from '../testing/row-cases.ts'
import { observe, setUpNode, type Right, type TestNode } from '../testing/set-up.ts'

const AGENT = 'write services infra.machine in default'
const OF_AGENT = { needs: 'write services any infra.machine', as: AGENT } as const
const ELSEWHERE = { as: 'write services infra.machine in test', lacks: AGENT } as const
const PAY = 'read namespaces pay'
const HOLD = { holdMs: 60_000 }
const NEW_INSTANCE = { writes: 1, instances: 1, memory: 'instances' } as const

const reportOf = (oldHostname: string, newHostname = oldHostname) => {
  const ips = { oldIps: ['10.0.0.1'], newIps: ['10.0.0.1'] }
  return { oldHostname, newHostname, ...ips, sn: '', isUpdate: true, isProxy: false, agent: {} }
}

/** The leaves `pay` and `db` take the machines that start with their names. Both have `both.x`. */
async function scene(t: TestNode): Promise<Cases> {
  const { catalog, machineReports } = t.planes
  for (const name of ['pay', 'db'])
    await catalog.namespaces.create('', { name, kind: 'leaf', match: `^${name}|^both` })
  for (const name of ['pay-1', 'db-1.y']) await machineReports.report(reportOf(name))
  await catalog.machines.register('both.x', { ip: '10.0.0.2' })
  t.register({ service: 'infra.machine', env: 'test' })
  const inPay = [{ ns: 'pay' }]
  const signed = { ...OF_AGENT, isSigned: true }
  const key = { env: 'default', service: 'pay', zone: 'z1', id: 'a' }
  const drained = { ...key, id: 'b' }
  for (const ref of [key, drained, { ...key, service: 'db' }])
    t.plane.register({ ref, facts: { addresses: ['http://10.0.0.2:80'] } })
  await t.planes.machineInstances.drains.drain(drained, 'abc')
  await t.planes.machineInstances.log.begin('pay-1', HOLD)
  const ofDrainer = {
    needs: 'write services any',
    as: 'write services pay',
    isSigned: true,
  } as const
  const ofWriter = { needs: 'write services pay in default', isSigned: true } as const
  const line = { operation: 'instances.set', name: 'pay', env: 'default' }
  return {
    'machineInstances.survey': {
      args: ['both.x'],
      needs: 'read services any',
      as: ['read services pay', PAY],
      returns: { instances: [{ id: 'a' }, { id: 'b' }], gaps: ['rights'] },
    },
    'machineInstances.counts': [
      {
        args: [],
        needs: 'read services any',
        as: ['read services pay', PAY],
        returns: { machines: [{ name: 'both.x', instances: 2, up: 1 }], gaps: ['rights'] },
      },
      { args: [], as: ['read services pay'], returns: { machines: [] } },
    ],
    'machineInstances.machineOf': [
      { args: [key], needs: 'read services pay in default', returns: '10.0.0.2' },
      { args: [key], as: ['read services pay', PAY], returns: 'both.x' },
    ],
    'machineInstances.drains.drain': [
      { ...ofWriter, args: [drained, 'abc'], returns: 'unchanged' },
      { ...ofWriter, args: [key, 'abc'], audit: [{ ...line, id: 'a', action: 'out_of_service' }] },
    ],
    'machineInstances.drains.undrain': [
      { ...ofWriter, args: [key], returns: 'kept' },
      { ...ofWriter, args: [drained], audit: [{ ...line, id: 'b', action: 'lift' }] },
    ],
    'machineInstances.log.begin': [
      { ...ofDrainer, args: ['db-1.y'], audit: [{ name: 'db-1.y', action: 'drain' }] },
      { ...ofDrainer, args: ['db-1.y', HOLD], audit: [{ name: 'db-1.y', action: 'hold' }] },
    ],
    'machineInstances.log.end': [
      { ...ofDrainer, args: ['pay-1', { allHolds: true }], returns: { count: 0 } },
      {
        as: 'write services',
        args: ['pay-1', { allHolds: true }],
        isSigned: true,
        audit: [{ name: 'pay-1', action: 'lift' }],
      },
    ],
    'machineInstances.list.all': [
      { args: [], needs: 'read services any', as: 'read services pay', returns: [] },
      { args: [], as: ['read services pay', PAY], returns: [{ name: 'pay-1' }] },
    ],
    'catalog.machines.register': [
      { ...ELSEWHERE, args: ['pay-2', {}] },
      { ...OF_AGENT, args: ['pay-1', {}] },
      {
        ...OF_AGENT,
        args: ['pay-2', {}],
        audit: [{ name: 'pay-2' }],
        cost: { writes: 1, memory: 'instances' },
      },
    ],
    'catalog.machines.placements': {
      args: [['pay-2', 'db-2', 'both']],
      needs: 'read namespaces any',
      as: PAY,
      returns: [['pay'], [], []],
    },
    'catalog.machines.find': [
      { args: ['both.x'], as: PAY, returns: inPay },
      { args: ['both.x'], returns: [] },
      // An agent learns the namespaces of a machine, as it does from `register`.
      { args: ['pay-1'], as: AGENT, returns: inPay },
    ],
    'catalog.machines.lookUp': [
      { args: ['both.x'], as: PAY, returns: inPay },
      // The leaves that the caller may write decide for it.
      { args: ['both.x'], as: ['write namespaces pay', 'read namespaces db'], returns: inPay },
    ],
    'catalog.machines.namesAt': { args: ['10.0.0.1'], as: PAY, returns: ['pay-1'] },
    'catalog.machines.hasBelow': [
      { args: ['x'], as: PAY, returns: true },
      { args: ['y'], as: PAY, returns: false },
    ],
    'catalog.machines.describe': {
      args: ['both.x'],
      needs: 'read namespaces any',
      as: [PAY, AGENT],
      returns: inPay,
    },
    'catalog.machines.agentRules': [
      { args: ['pay-1'], as: PAY, returns: { namespaces: ['pay'] } },
      { args: ['both.x'], as: AGENT, returns: { namespaces: ['db', 'pay'] } },
      { args: ['both.x'], as: PAY, lacks: AGENT },
      { args: ['pay-1'], lacks: AGENT },
    ],
    'machineReports.report': [
      {
        ...ELSEWHERE,
        args: [reportOf('pay-1')],
        audit: [{ name: 'infra.machine', env: 'default', needs: 'services:write' }],
      },
      { ...signed, args: [reportOf('pay-1')] },
      // An agent of a team speaks only for the machines of that team.
      {
        ...signed,
        args: [{ ...reportOf('db-1.y'), newIps: ['10.0.0.7'] }],
        as: [AGENT, 'write namespaces pay'],
        fails: 'forbidden',
        audit: [{ name: 'db-1.y' }],
      },
      {
        ...signed,
        args: [reportOf('db-1.y', 'db-2')],
        as: [AGENT, 'write namespaces pay'],
        fails: 'forbidden',
        audit: [{ name: 'db-1.y', to: 'db-2' }],
        cost: { writes: 1, memory: 'data' },
      },
      {
        ...signed,
        args: [reportOf('pay-2')],
        audit: [{ name: 'pay-2', action: 'appear' }],
        cost: NEW_INSTANCE,
      },
      {
        ...signed,
        args: [reportOf('pay-1', 'pay-2')],
        audit: [{ name: 'pay-1', to: 'pay-2', action: 'rename' }],
        cost: { writes: 1, memory: 'data' },
      },
    ],
    'machineReports.renew': [
      { ...ELSEWHERE, args: ['pay-1'] },
      { ...OF_AGENT, args: ['pay-1'] },
    ],
    'machineReports.envs': [
      { args: [], as: 'read services infra.machine in test', returns: [{ env: 'test' }] },
      { args: [], as: 'read services web', returns: undefined },
    ],
  }
}

test.for(rowsAbout('machines'))(
  '%s needs, shows, costs and logs what its cases say',
  async (row) => {
    expect(await runCases(row, scene)).toBeGreaterThan(0)
  },
)

test.for<readonly [readonly Right[], boolean]>([
  [['write namespaces'], true],
  [['write namespaces pay', 'write services pay-'], true],
  [['write namespaces pay', 'write services pay- in default'], true],
  [['write namespaces pay', 'write services pay- in test'], false],
  [['write namespaces pay', 'read services pay-'], false],
  [['write namespaces pay', 'write services pay-', 'none services pay-10'], false],
  // A rule for all services does not say which names are those of a team.
  [['write namespaces pay', 'write services'], false],
  [['write namespaces pay', 'read namespaces'], false],
])(
  'whether a caller with %j may take a hostname from the pool is %s',
  async ([rights, isAllowed]) => {
    await using t = await setUpNode()
    await t.planes.catalog.namespaces.create('', { name: 'pay', kind: 'leaf' })
    const machine = { properties: { hostname: 'pay-1' } }
    const adding = t.as(...rights).catalog.resources.add({ type: 'machine', ns: 'pay' }, machine)
    expect(
      await adding.then(
        () => 'added',
        ({ code }: { code: string }) => code,
      ),
    ).toBe(isAllowed ? 'added' : 'forbidden')
  },
)

test('a report costs nothing if its machine is known in several zones', async () => {
  await using t = await setUpNode()
  for (const zone of ['z2', 'z3']) t.register({ service: 'infra.machine', id: 'pay-1', zone })
  await t.as(AGENT).machineReports.report(reportOf('pay-1'))
  expect(t.charged()).toEqual({})
})

test('the heartbeat of an agent renews its machine', async () => {
  await using t = await setUpNode()
  t.register({ service: 'infra.machine', id: 'pay-1' })
  t.run(60_000)
  t.as(AGENT).machineReports.renew('pay-1')
  t.run(60_000)
  expect(t.ids({ service: 'infra.machine' })).toEqual(['pay-1'])
})

test('the writer of a leaf may add a machine that the rule of its leaf finds', async () => {
  await using t = await setUpNode()
  await scene(t)
  const { resources } = t.as('write namespaces pay').catalog
  const machine = { properties: { hostname: 'pay-2' } }
  await resources.add({ type: 'machine', ns: 'pay' }, machine)
  expect(t.planes.catalog.machines.find('pay-2')).toMatchObject([{ ns: 'pay' }])
})

test('only the writer of the whole tree may set a rule that can find any machine', async () => {
  await using t = await setUpNode()
  const createAs = (...rights: readonly Right[]) =>
    t.as(...rights).catalog.namespaces.create('', { name: 'pay', kind: 'leaf', match: 'pay' })
  await expect(createAs('write namespaces', 'read namespaces db')).rejects.toThrow('could find')
  expect(await createAs('write namespaces')).toMatchObject({ namespace: { match: 'pay' } })
})

test('a caller without rights is refused before the rules of a machine are counted', async () => {
  await using t = await setUpNode()
  const asked: string[] = []
  // Their count would be in the error for too many rules.
  observe(t.planes.catalog.machines, 'agentRules', (hostname) => asked.push(hostname))
  expect(() => t.as().catalog.machines.agentRules('pay-1')).toThrow('may not')
  expect(asked).toEqual([])
})
