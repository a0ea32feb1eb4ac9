import { DISCOVERY_SERVICE, NODE_MAINTENANCE_KEY } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { rowsAbout, runCases, type Cases } from '../testing/row-cases.ts'
import { observe, setUpNode, type TestNode } from '../testing/set-up.ts'

const key = (service: string, env = 'default') => ({ env, service })
const WEB = key('web')
const NODES = key(DISCOVERY_SERVICE)
const [A, NEW, DEFINED] = [
  { ...WEB, id: 'a' },
  { ...WEB, id: 'new' },
  { ...key('web-db'), id: 'defined' },
]
const UNCHECKED = { ...DEFINED, id: 'unchecked' }
const AT_ADDRESS = { ...WEB, id: '10.0.0.1:80' }
const SICK = { ...WEB, id: '10.0.0.1:80/east' }
const FACTS = { addresses: ['http://10.0.0.1:80'] }
const BODY = { ...FACTS, persistent: true, reported: [{ key: 'ttl', ttlMs: 60_000 }] }
const vips = (list: string) => `eureka ${JSON.stringify({ vipAddress: list })}`

const READ = 'read services web in default'
const WRITE = 'write services web in default'
const READ_ANY = 'read services any'
const NEW_INSTANCE = { writes: 1, instances: 1, memory: 'instances' } as const
const lineOf = ({ service: name, env, id }: typeof A) => ({ name, env, id })

const connection = () => ({ answers: () => Promise.resolve(true), onClose() {} })

/** A caller with a right for the prefix `web` must learn nothing of `WEB`, `db` and `db.web`. */
async function scene(t: TestNode): Promise<Cases> {
  t.register({ service: 'db', env: 'test' })
  for (const service of ['web', 'WEB', 'db', 'db.web', 'web.web'])
    t.register({ service }, { foreign: vips('shop') })
  t.register({ env: 'test' })
  t.register({ env: 'hidden' })
  t.plane.register({ ref: SICK, facts: { ...FACTS, status: 'down' }, protocol: 'nacos' })
  t.plane.set(SICK, { statusOverride: 'out_of_service', protocol: 'nacos' })
  t.plane.registerSelf({ addresses: ['http://10.0.0.9:7070'] })
  await t.persistent.register({ ref: DEFINED, body: BODY, from: undefined })
  await t.persistent.register({
    ref: UNCHECKED,
    body: { ...FACTS, persistent: true },
    from: undefined,
    protocol: 'nacos',
  })
  return { ...instanceWrites(t), ...instanceReads(t), ...NAMES, ...PERSISTENT, ...USES }
}

function instanceWrites(t: TestNode): Cases {
  const signed = { isSigned: true, needs: WRITE } as const
  const ofNode = { [NODE_MAINTENANCE_KEY]: 'repair' }
  const ofBridge = { metadata: ofNode, kind: NODE_MAINTENANCE_KEY }
  const changed = {
    ...signed,
    audit: [lineOf(A)],
    cost: { writes: 1, memory: 'instances' },
  } as const
  const patches: Cases['instances.set'] = [
    { ...changed, args: [A, { weight: 2 }] },
    { ...changed, args: [A, { metadata: { a: '1' }, overlay: { a: '2' } }] },
    // A drain and its end are free.
    { ...signed, args: [A, { statusOverride: 'down' }], audit: [{ ...lineOf(A), action: 'down' }] },
    { ...signed, args: [A, { statusOverride: null }], audit: [{ ...lineOf(A), action: 'lift' }] },
    // The maintenance of a node affects all services on it. Only its bridge checks them one by one.
    { ...changed, args: [A, { metadata: ofNode }], needs: 'write services all in default' },
    { ...changed, args: [A, ofBridge] },
    { args: [A, { overlay: ofNode }], as: WRITE, lacks: 'write services all in default' },
  ]
  const cancel = { ...signed, args: [A], audit: [lineOf(A)], cost: 'removal' } as const
  const held = { ...WEB, service: 'web-held', connection: connection() }
  const holding = (...ids: string[]) => ({
    ...held,
    instances: ids.map((id) => ({ id, facts: FACTS })),
  })
  const heldLine = (id?: string) => ({ name: 'web-held', env: 'default', id })
  const ofHeld = { isSigned: true, needs: 'write services web-held in default' } as const
  void t.planes.connected.register(holding('x', 'y'))
  return {
    'instances.register': [
      { ...signed, args: [{ ref: NEW, facts: FACTS }], audit: [lineOf(NEW)], cost: NEW_INSTANCE },
      // A change is free, and a repetition has no line either.
      { ...signed, args: [{ ref: A, facts: FACTS }], audit: [lineOf(A)] },
      {
        ...signed,
        args: [{ ref: A, facts: { ...FACTS, foreign: vips('Web-1,OWN,db,pay') } }],
        as: [WRITE, 'write services OWN'],
        returns: {
          instance: { record: { content: { foreign: expect.stringContaining('"Web-1,OWN"') } } },
        },
        audit: [lineOf(A), { ...lineOf(A), action: 'omit_alias', to: 'db,pay' }],
      },
      {
        ...signed,
        args: [{ ref: A, facts: { ...FACTS, foreign: vips('web-1') } }],
        returns: { instance: { record: { content: { foreign: vips('web-1') } } } },
        audit: [lineOf(A)],
      },
    ],
    'instances.renew': { args: [A], needs: WRITE },
    'instances.beat': [
      { args: [A], needs: WRITE },
      { args: [NEW], needs: WRITE, returns: undefined },
      // A heartbeat that makes its instance `up` is a change.
      { args: [SICK, 'nacos'], needs: WRITE, audit: [lineOf(SICK)] },
    ],
    'instances.renewMany': [
      { args: [[A, { ...A, service: 'db' }]], needs: [WRITE, 'write services db in default'] },
      { args: [[]], needs: 'write services any' },
    ],
    'instances.set': patches,
    'instances.setAnywhere': patches,
    'instances.cancel': cancel,
    'instances.cancelAnywhere': [
      cancel,
      // It also ends an override that its protocol has set.
      {
        ...cancel,
        args: [SICK, undefined, { protocol: 'nacos' }],
        audit: [{ ...lineOf(SICK), operation: 'instances.set', action: 'lift' }, lineOf(SICK)],
      },
    ],
    'instances.protect': {
      args: [WEB, 'forbid'],
      needs: WRITE,
      audit: [{ name: 'web', env: 'default', action: 'forbid' }],
      cost: { writes: 1, memory: 'instances' },
    },
    'connected.register': [
      { ...ofHeld, args: [holding('x', 'y')] },
      // The request replaces what its connection has, so two new instances need room for one.
      {
        ...ofHeld,
        args: [holding('x', 'p', 'q')],
        audit: [heldLine('p'), heldLine('q'), { ...heldLine('y'), action: 'cancel' }],
        cost: { ...NEW_INSTANCE, writes: 2 },
      },
      {
        args: [holding('p', 'q')],
        lacks: ofHeld.needs,
        audit: [{ ...heldLine('p'), needs: 'services:write' }],
      },
      { args: [holding()], lacks: ofHeld.needs },
    ],
    'connected.cancel': [
      { args: [held], lacks: ofHeld.needs, audit: [{ ...heldLine(), needs: 'services:write' }] },
      { ...ofHeld, args: [held], audit: [heldLine('x'), heldLine('y')], cost: 'removal' },
    ],
  }
}

function instanceReads(t: TestNode): Cases {
  /** Clients find the nodes in their service, so the right to read any service includes it. */
  const ofService = [
    { args: [WEB], needs: READ },
    { args: [NODES], needs: READ_ANY, as: READ },
  ] as const
  const readable = [WEB, key('web.web'), key('web-db'), key('web-held')]
  const inTwoEnvs = [READ, 'read services web in test'] as const
  return {
    'instances.instance': { args: [A], needs: READ },
    'instances.snapshot': [
      ...ofService,
      { args: [{ ...WEB, service: 'infra.port' }], needs: 'read services all in default' },
    ],
    'instances.revisionOf': ofService,
    'instances.flush': ofService,
    'instances.zonesWith': ofService,
    'instances.resume': ofService.map((one) => ({ ...one, args: [...one.args, t.plane.token(0)] })),
    'instances.subscribe': ofService.map((one) => ({ ...one, args: [...one.args, () => {}] })),
    'instances.resolve': { args: [A], needs: READ },
    'instances.shipped': { args: [A], needs: READ },
    'instances.roll': { args: [WEB], needs: READ },
    'instances.explain': {
      args: [key('web', 'empty')],
      needs: 'read services web in empty',
      as: ['read services web in empty', 'read services web in test'],
      returns: { verdict: 'other_env', elsewhere: [{ env: 'test' }] },
    },
    'instances.duplicatesOf': { args: [A], needs: READ },
    'instances.auxiliaryPorts': { args: [], needs: READ_ANY, as: READ },
    'instances.lookBack': {
      args: [key('web', 'empty')],
      needs: 'read services web in empty',
      returns: { sentences: expect.not.arrayContaining([expect.stringContaining('hidden')]) },
    },
    'instances.elsewhere': [
      { args: [WEB], needs: READ, as: inTwoEnvs, returns: [{ env: 'test' }] },
      ofService[1],
    ],
    'instances.list': [
      { args: [{}], needs: READ_ANY, as: 'read services db.', returns: [key('db.web')] },
      {
        args: [{ prefix: 'w', env: 'test' }],
        needs: 'read services any w in test',
        returns: [key('web', 'test')],
      },
    ],
    // The first service of the node is `db` in `test`, which the order must not reveal.
    'instances.serviceKeys': {
      args: [],
      needs: READ_ANY,
      as: inTwoEnvs,
      returns: [...readable, key('web', 'test')],
    },
    'instances.subscribeAll': { args: [() => {}], needs: READ_ANY, as: READ },
    'instances.changedSince': {
      args: [0],
      needs: READ_ANY,
      as: 'read services db.',
      returns: [key('db.web')],
    },
    'instances.readable': [
      { args: ['test'], as: 'read services in test', returns: undefined },
      { args: ['test'], as: 'read services in default', returns: expect.any(Function) },
      { args: ['test'], as: ['read services', 'none services db'], returns: expect.any(Function) },
    ],
  }
}

const NAMES: Cases = {
  'instances.names.inAnyCase': { args: [key('Web')], as: READ, returns: [WEB] },
  'instances.names.inAnySpelling': [
    { args: [key('Web')], as: READ, returns: [WEB] },
    { args: [NODES], as: READ, returns: [NODES] },
  ],
  'instances.names.withAlias': { args: [key('shop')], as: READ, returns: [WEB, key('web.web')] },
  'instances.names.endingIn': { args: [WEB], as: READ, returns: [key('web.web')] },
  'instances.names.instance': [
    { args: [{ ...A, service: 'Web' }], as: WRITE, returns: { service: { name: 'web' } } },
    { args: [A], as: READ, returns: undefined },
  ],
  'instances.names.atAddress': [
    { args: [AT_ADDRESS, { protocol: 'nacos' }], as: WRITE, returns: { id: SICK.id } },
    { args: [AT_ADDRESS, { protocol: 'nacos' }], as: READ, returns: AT_ADDRESS },
  ],
  'instances.names.listen': { args: ['db', () => {}], needs: READ_ANY, as: READ },
}

const define = (ref: typeof A) => ({ ref, body: { ...BODY, weight: 2 }, from: undefined })
const OF_DEFINED = { needs: 'write services web-db in default' } as const
const DOWN = { ref: UNCHECKED, status: 'down', registeredWith: 'nacos', from: undefined } as const
const OF_HEALTH = {
  ...OF_DEFINED,
  isSigned: true,
  cost: { writes: 1, memory: 'instances' },
} as const
const reportLine = (type: string) => ({ ...lineOf(DEFINED), type, action: 'passing' })

const PERSISTENT: Cases = {
  'persistent.register': [
    {
      args: [define(NEW)],
      needs: WRITE,
      isSigned: true,
      audit: [lineOf(NEW)],
      cost: { ...NEW_INSTANCE, persistentInstances: 1 },
    },
    { ...OF_DEFINED, args: [define(DEFINED)], isSigned: true, audit: [lineOf(DEFINED)] },
    // An instance that exists needs only room for its definition.
    {
      args: [define(A)],
      needs: WRITE,
      isSigned: true,
      audit: [lineOf(A)],
      cost: { writes: 0, isUnrated: true, persistentInstances: 1 },
    },
  ],
  'persistent.setHealth': [
    { ...OF_HEALTH, args: [{ ...DOWN, registeredWith: 'consul' }], returns: 'unknown' },
    { args: [DOWN], lacks: OF_DEFINED.needs },
    {
      ...OF_HEALTH,
      args: [DOWN],
      audit: [{ ...lineOf(UNCHECKED), operation: 'persistent.register' }],
    },
  ],
  'persistent.validate': [
    {
      args: [define(NEW)],
      needs: WRITE,
      cost: { ...NEW_INSTANCE, writes: 0, persistentInstances: 1 },
    },
    { ...OF_DEFINED, args: [define(DEFINED)] },
  ],
  'persistent.report': [
    {
      ...OF_DEFINED,
      args: [DEFINED, { key: 'ttl', status: 'passing' }],
      isSigned: true,
      audit: [reportLine('ttl')],
    },
    { ...OF_DEFINED, args: [DEFINED, { key: 'other', status: 'passing' }], isSigned: true },
    {
      args: [DEFINED, { key: 'other', status: 'passing' }],
      lacks: OF_DEFINED.needs,
      audit: [{ ...reportLine('other'), needs: 'services:write' }],
    },
  ],
  'persistent.bodyOf': { ...OF_DEFINED, args: [DEFINED] },
  'persistent.replaceForeign': { ...OF_DEFINED, args: [DEFINED, { before: 'a', after: 'b' }] },
}

const USES: Cases = {
  'locations.instancesAt': { args: [WEB, { host: '10.0.0.1', port: 80 }], needs: READ },
  'locations.hostAddresses.of': { args: ['db.test', 4], needs: READ_ANY, as: READ },
  'locations.byAddress.servicesAt': {
    args: ['10.0.0.1'],
    as: 'read services db.',
    returns: [key('db.web')],
  },
  'overdue.of': { args: [WEB], needs: READ },
  'overdue.all': { args: [], needs: READ_ANY, as: READ },
  'consumers.of': { args: [WEB], needs: WRITE, returns: WEB },
  'consumers.dependenciesOf': { args: [WEB], needs: WRITE, returns: WEB },
  'consumers.watchersOf': { args: ['pay/a'], needs: 'write keys pay/a', returns: { key: 'pay/a' } },
  'consumers.usage': { args: [], needs: READ_ANY },
  'consumers.askingFor': [{ args: [WEB], as: READ, returns: undefined }],
  'consumers.weightWarningFor': [{ args: [WEB, 'zero'], as: READ, returns: undefined }],
}

test.for(rowsAbout('services'))(
  '%s needs, shows, costs and logs what its cases say',
  async (row) => {
    expect(await runCases(row, scene)).toBeGreaterThan(0)
  },
)

test('a repeated registration is a heartbeat, which has no audit line', async () => {
  await using t = await setUpNode()
  for (const _ of [1, 2]) t.as(WRITE).instances.register({ ref: A, facts: FACTS })
  expect(t.lines).toMatchObject([lineOf(A)])
})

test('a listener to all services hears only of those that its caller may read', async () => {
  await using t = await setUpNode()
  const heard: string[] = []
  t.as(READ).instances.subscribeAll(({ service }) => heard.push(service))
  for (const service of ['db', 'web']) t.register({ service })
  expect(heard).toEqual(['web'])
})

test('the filter of an env accepts the services that the caller may read in it', async () => {
  await using t = await setUpNode()
  const isReadable = t.as(READ, 'read services db in test').instances.readable('default')
  expect(['web', 'db'].filter((name) => isReadable?.(name))).toEqual(['web'])
})

test('the overdue services of a caller are those that it may read', async () => {
  await using t = await setUpNode()
  for (const service of ['db', 'web']) t.register({ service })
  t.run(60_000)
  expect(await t.as(READ).overdue.all()).toMatchObject([WEB])
})

test('the answers about consumers name only the services that the caller may read', async () => {
  await using t = await setUpNode()
  t.register({ service: 'db' })
  for (const claim of ['web-ui', 'secret']) {
    const lookUps = t.as('read services', 'read keys').lookUps('native', claim)
    for (const wanted of [WEB, key('db')]) lookUps.service(wanted)
    lookUps.watch({ keys: ['pay/a'] })
  }
  const { consumers } = t.as(WRITE, 'write keys pay/')
  const named = { services: [key('web-ui')] }

  expect(await consumers.of(WEB)).toMatchObject(named)
  expect(await consumers.askingFor(WEB)).toMatchObject(named)
  expect(await consumers.dependenciesOf(key('web-ui'))).toMatchObject({ dependencies: [WEB] })
  const { watchers } = await consumers.watchersOf('pay/a')
  expect(watchers.flatMap(({ services }) => services)).toEqual(named.services)
  expect(await t.as(READ).consumers.askingFor(WEB)).toBeUndefined()
})

test('a caller who has missed too many changes learns that, whatever its rights are', async () => {
  await using t = await setUpNode({ limits: { changeRingSize: 1 } })
  t.registerMany(3)
  expect(t.as(READ).instances.changedSince(0)).toBeUndefined()
})

test('a search for longer names gives up at too many, also if the caller may not read them', async () => {
  await using t = await setUpNode()
  for (let at = 0; at < 65; at++) t.register({ service: `db${at}.web` })
  expect(t.as(READ).instances.names.endingIn(WEB)).toBeUndefined()
})

test('a health that an instance has already gets no audit line', async () => {
  await using t = await setUpNode()
  await scene(t)
  for (const _ of [1, 2]) await t.as(OF_DEFINED.needs).persistent.setHealth(DOWN)
  expect(t.lines).toHaveLength(1)
})

test('the cancel of a connection that fails has a line for its service', async () => {
  await using t = await setUpNode()
  observe(t.planes.connected, 'cancel', () => {
    throw new Error('a bug')
  })
  expect(() => t.as(WRITE).connected.cancel({ ...WEB, connection: connection() })).toThrow('a bug')
  expect(t.lines).toMatchObject([{ name: 'web', env: 'default', result: 'internal' }])
})
