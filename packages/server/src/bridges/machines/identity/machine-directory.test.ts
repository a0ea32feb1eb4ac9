import { MACHINE_SERVICE } from '@rollcall/protocol'
import { describe, expect, onTestFinished, test } from 'vitest'
import { setUpCatalog } from '../../../testing/catalog/catalog-harness.ts'
import { setUpPlane } from '../../../testing/instances/plane-harness.ts'
import { isOnEveryMachine, MachineDirectory, type MachineViewer } from './machine-directory.ts'

interface AgentOptions {
  readonly env?: string
  /** The address from which the agent calls. */
  readonly source?: string
  readonly bridges?: string
}

/** Each team has a leaf and an env of its name. */
const viewerOf = (team: string, more: Partial<MachineViewer> = {}): MachineViewer => ({
  paths: { mayRead: (path) => path === team, mayWrite: (path) => path === team },
  mayRead: ({ env }) => env === team,
  seesMachines: false,
  seesServices: false,
  ...more,
})

async function setUp() {
  const { plane, clock } = setUpPlane()
  const t = await setUpCatalog({ clock, hasPrincipals: true })
  onTestFinished(async () => {
    await t[Symbol.asyncDispose]()
  })
  const { catalog } = t
  for (const name of ['pay', 'shop']) await catalog.namespaces.create('', { name, kind: 'leaf' })
  const directory = (viewer?: MachineViewer) =>
    new MachineDirectory({ instances: plane, catalog }, viewer)
  return {
    ...t,
    plane,
    directory,
    find: (host: string, viewer?: MachineViewer) => directory(viewer).find(host),
    runAgent: (id: string, addresses: string, options: AgentOptions = {}): void => {
      const { env = 'default', source, bridges = '' } = options
      plane.register({
        ref: { env, service: MACHINE_SERVICE, id },
        facts: { addresses: [], metadata: { addresses, 'rollcall.bridges': bridges } },
        protocol: 'native',
        ...(source !== undefined && { address: source }),
      })
    },
    addAsUser: (hostname: string, ip: string, ns = 'pay') =>
      catalog.resources.add({ type: 'machine', ns }, { properties: { hostname, ip } }),
    addAsAgent: (hostname: string, ip: string) => {
      const report = { hostname, id: hostname, ip, atMs: 1, isReachable: true }
      const origin = { report: { ...report, isListedIn: () => false } }
      return catalog.machines.register(hostname, { ip }, origin)
    },
    drain: (machine: string, addresses: string[], { owner = 'ops', sinceMs = 1 } = {}) =>
      catalog.drainedMachines.update({ machine, owner }, () => ({
        name: machine,
        addresses,
        sinceMs,
      })),
  }
}

test.each([
  ['127.0.0.1', true],
  ['::1', true],
  ['localhost', true],
  ['0.0.0.0', true],
  ['::', true],
  ['10.0.0.1', false],
  ['east', false],
])('the host %s is on every machine: %s', (host, expected) => {
  expect(isOnEveryMachine(host)).toBe(expected)
})

describe('names and addresses', () => {
  test('an unknown name is an unlisted machine without addresses', async () => {
    const { find } = await setUp()
    expect(find('East.')).toEqual({
      name: 'East.',
      key: 'east',
      isListed: false,
      addresses: [],
      shared: [],
      formerKeys: [],
      unconfirmed: [],
      bridges: [],
      agent: undefined,
    })
  })

  test('an unknown address is an unlisted machine with that address', async () => {
    const { find } = await setUp()
    expect(find('FD00:0::1')).toMatchObject({ isListed: false, addresses: ['fd00::1'] })
  })

  test.each(['east', 'EAST', 'east.', '10.0.0.1', 'FD00:0::1'])(
    '%s finds the machine of an agent',
    async (host) => {
      const { find, runAgent } = await setUp()
      runAgent('East', '10.0.0.1,fd00::1', { bridges: '172.17.0.1/16' })
      runAgent('west', '10.0.0.2')
      expect(find(host)).toMatchObject({
        name: 'East',
        key: 'east',
        isListed: true,
        addresses: ['10.0.0.1', 'fd00::1'],
        bridges: [{ ip: '172.17.0.1', prefixLength: 16 }],
        agent: { id: 'East' },
      })
    },
  )

  test.each(['East', 'east.'])('a row named %s is found by name and address', async (name) => {
    const { find, addAsUser } = await setUp()
    await addAsUser(name, '10.0.0.1/24, 10.0.1.1')
    const machine = { name, key: 'east', isListed: true, addresses: ['10.0.0.1', '10.0.1.1'] }
    expect([find('east'), find('10.0.1.1')]).toMatchObject([machine, machine])
  })

  test("the inventory's spelling wins over the agent's", async () => {
    const { find, runAgent, addAsUser } = await setUp()
    runAgent('east', '10.0.0.1')
    await addAsUser('EAST', '10.0.0.1')
    expect(find('east')).toMatchObject({ name: 'EAST', addresses: ['10.0.0.1'], shared: [] })
  })

  test('the agents of one machine in two envs add up, and share nothing', async () => {
    const { find, runAgent } = await setUp()
    runAgent('east', '10.0.0.1', { env: 'pay' })
    runAgent('east', '10.0.0.1,10.0.1.1', { env: 'shop' })
    expect(find('east')).toMatchObject({ addresses: ['10.0.0.1', '10.0.1.1'], shared: [] })
  })

  test('only a known address has an owner', async () => {
    const { directory, runAgent } = await setUp()
    runAgent('East', '10.0.0.1')
    const owners = ['10.0.0.1', '10.0.0.2', 'east', ''].map((host) => directory().ownerOf(host))
    expect(owners).toEqual(['east', undefined, undefined, undefined])
  })

  test('a directory keeps its first answer, and a new directory reads again', async () => {
    const { directory, runAgent } = await setUp()
    const first = directory()
    const before = first.find('east')
    runAgent('east', '10.0.0.1')
    expect(first.find('east')).toBe(before)
    expect(directory().find('east').isListed).toBe(true)
  })
})

describe('shared addresses', () => {
  test.each([
    ['runAgent', 'runAgent'],
    ['runAgent', 'addAsUser'],
    ['addAsUser', 'addAsUser'],
    ['addAsAgent', 'addAsAgent'],
  ] as const)('an address from %s and %s belongs to neither machine', async (east, west) => {
    const s = await setUp()
    await s[east]('east', '10.0.0.1,10.0.0.9')
    await s[west]('west', '10.0.0.2,10.0.0.9')
    const shared = ['10.0.0.9']
    expect(['east', 'west', '10.0.0.9'].map((host) => s.find(host))).toMatchObject([
      { addresses: ['10.0.0.1'], shared },
      { addresses: ['10.0.0.2'], shared },
      { addresses: [], shared, isListed: false },
    ])
    expect(s.directory().ownerOf('10.0.0.9')).toBeUndefined()
  })

  test('loopback is shared even if only one machine reports it', async () => {
    const { find, runAgent } = await setUp()
    runAgent('east', '127.0.0.1')
    expect(find('east')).toMatchObject({ addresses: [], shared: ['127.0.0.1'] })
    expect(find('127.0.0.1').isListed).toBe(false)
  })

  test('a running agent takes an address from a machine whose agent is down', async () => {
    const { find, runAgent, addAsAgent } = await setUp()
    await addAsAgent('old', '10.0.0.1')
    expect(find('10.0.0.1').name).toBe('old')
    runAgent('new', '10.0.0.1')
    expect(find('10.0.0.1')).toMatchObject({ name: 'new', addresses: ['10.0.0.1'] })
    expect(find('old')).toMatchObject({ isListed: true, addresses: [], shared: [] })
  })

  test('an address in more than 64 rows is shared, even if one agent reports it', async () => {
    const { find, runAgent, addAsAgent } = await setUp()
    runAgent('east', '10.0.0.9')
    for (let n = 0; n < 64; n += 1) await addAsAgent(`m${n}`, '10.0.0.9')
    expect(find('east')).toMatchObject({ addresses: ['10.0.0.9'], shared: [] })
    await addAsAgent('m64', '10.0.0.9')
    expect(find('east')).toMatchObject({ addresses: [], shared: ['10.0.0.9'] })
  })
})

describe('unconfirmed addresses', () => {
  test("a user's address counts, but is unconfirmed if the agent lacks it", async () => {
    const { find, runAgent, addAsUser } = await setUp()
    for (const ns of ['pay', 'shop']) await addAsUser('east', '10.0.0.1,10.0.0.7', ns)
    expect(find('east').unconfirmed).toEqual([])
    runAgent('east', '10.0.0.1')
    expect(find('east')).toMatchObject({
      addresses: ['10.0.0.1', '10.0.0.7'],
      unconfirmed: ['10.0.0.7'],
    })
  })

  test('an agent behind a NAT confirms the address from which it calls', async () => {
    const { find, runAgent, addAsUser } = await setUp()
    await addAsUser('east', '192.0.2.1')
    runAgent('east', '10.0.0.1', { source: '192.0.2.1' })
    expect(find('east')).toMatchObject({ addresses: ['192.0.2.1', '10.0.0.1'], unconfirmed: [] })
  })

  test("the agent's report replaces the address that it has stored earlier", async () => {
    const { find, runAgent, addAsAgent } = await setUp()
    await addAsAgent('east', '10.0.0.7')
    runAgent('east', '10.0.0.1')
    expect(find('east')).toMatchObject({ addresses: ['10.0.0.1'], unconfirmed: [] })
    expect(find('10.0.0.7')).toMatchObject({ name: '10.0.0.7', isListed: false })
  })

  test.each(['addAsUser', 'addAsAgent'] as const)(
    'an agent with only loopback does not contradict the address from %s',
    async (add) => {
      const s = await setUp()
      await s[add]('east', '10.0.0.7')
      s.runAgent('east', '127.0.0.1')
      expect(s.find('east')).toMatchObject({ addresses: ['10.0.0.7'], unconfirmed: [] })
    },
  )
})

describe('a drained machine', () => {
  test('keeps the addresses of all its drains while its agent is down', async () => {
    const { find, drain } = await setUp()
    await drain('east', ['10.0.0.1'])
    await drain('east', ['10.0.0.1', '10.0.1.1'], { owner: 'pay' })
    await drain('west', ['10.0.0.2'])
    expect(find('EAST')).toMatchObject({ isListed: false, addresses: ['10.0.0.1', '10.0.1.1'] })
  })

  test('has only the reported addresses while its agent runs', async () => {
    const { find, drain, runAgent } = await setUp()
    await drain('east', ['10.0.0.1'])
    runAgent('east', '10.0.0.5')
    expect(find('east').addresses).toEqual(['10.0.0.5'])
  })

  test('loses the addresses that one or several other machines have', async () => {
    const { find, drain, runAgent, addAsUser } = await setUp()
    await drain('east', ['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.9'])
    runAgent('west', '10.0.0.2,10.0.0.9')
    await addAsUser('north', '10.0.0.3,10.0.0.9')
    expect(find('east')).toMatchObject({ addresses: ['10.0.0.1'], shared: [] })
  })

  test('shows those addresses only to a caller that may read all machines', async () => {
    const { find, drain } = await setUp()
    await drain('east', ['10.0.0.1'], { owner: 'pay' })
    expect(find('east', viewerOf('pay')).addresses).toEqual([])
    expect(find('east', viewerOf('pay', { seesMachines: true })).addresses).toEqual(['10.0.0.1'])
  })
})

describe('two teams', () => {
  const HIDDEN = { isListed: false, addresses: [], bridges: [], agent: undefined }

  test('each team sees only its own rows and agents', async () => {
    const { find, runAgent, addAsUser } = await setUp()
    await addAsUser('pay-1', '10.0.0.1', 'pay')
    runAgent('shop-1', '10.0.0.2', { env: 'shop', bridges: '172.17.0.1/16' })
    const seenBy = (team: string) => ['pay-1', 'shop-1'].map((host) => find(host, viewerOf(team)))
    expect(seenBy('pay')).toMatchObject([{ isListed: true, addresses: ['10.0.0.1'] }, HIDDEN])
    expect(seenBy('shop')).toMatchObject([HIDDEN, { isListed: true, addresses: ['10.0.0.2'] }])
  })

  test("an address does not reveal the name of another team's machine", async () => {
    const { find, runAgent, addAsUser } = await setUp()
    await addAsUser('shop-1', '10.0.0.2,10.0.1.2', 'shop')
    runAgent('shop-1', '10.0.0.2,10.0.1.2', { env: 'shop' })
    expect(find('10.0.0.2', viewerOf('shop')).name).toBe('shop-1')
    expect(find('10.0.0.2', viewerOf('pay'))).toMatchObject({
      ...HIDDEN,
      name: '10.0.0.2',
      key: '10.0.0.2',
      addresses: ['10.0.0.2'],
    })
  })

  test('a machine that the caller may not read still makes an address shared', async () => {
    const { find, runAgent, addAsUser } = await setUp()
    await addAsUser('pay-1', '10.0.0.1,10.0.0.2,10.0.0.3', 'pay')
    await addAsUser('shop-1', '10.0.0.2', 'shop')
    runAgent('shop-2', '10.0.0.3', { env: 'shop' })
    expect(find('pay-1', viewerOf('pay'))).toMatchObject({
      addresses: ['10.0.0.1'],
      shared: ['10.0.0.2', '10.0.0.3'],
    })
  })

  test("a machine in the leaves of both teams has the address of the caller's row", async () => {
    const { find, addAsUser } = await setUp()
    await addAsUser('east', '10.0.0.1', 'pay')
    await addAsUser('east', '10.0.0.2', 'shop')
    const paths = { ...viewerOf('pay').paths, mayRead: () => true }
    expect(find('east', viewerOf('pay', { paths })).addresses).toEqual(['10.0.0.1'])
    expect(find('east', viewerOf('shop')).addresses).toEqual(['10.0.0.2'])
    expect(find('east').addresses.toSorted()).toEqual(['10.0.0.1', '10.0.0.2'])
  })
})

test('without a catalog, only the agents and the assumed drains count', async () => {
  const { plane, engine, another, runAgent, addAsUser } = await setUp()
  await addAsUser('west', '10.0.0.1')
  runAgent('east', '10.0.0.1')
  engine.cutOff()
  await using node = await another('n2')
  const drain = { machine: 'north', owner: '', name: 'north', addresses: ['10.0.0.3'], sinceMs: 1 }
  node.catalog.drainedMachines.assume([drain])

  const directory = new MachineDirectory({ instances: plane, catalog: node.catalog })

  expect(['10.0.0.1', 'west', 'north'].map((host) => directory.find(host))).toMatchObject([
    { name: 'east', addresses: ['10.0.0.1'], shared: [] },
    { isListed: false, addresses: [] },
    { addresses: ['10.0.0.3'] },
  ])
})

test("an address is a relay only if another machine's agent calls from it", async () => {
  const { directory, find, runAgent } = await setUp()
  runAgent('east', '10.0.0.1,10.0.1.1', { source: '10.0.0.1' })
  const relays = () =>
    ['10.0.0.1', '10.0.1.1'].filter((ip) => directory().isRelay(ip, find('east')))
  expect(relays()).toEqual([])
  runAgent('west', '10.0.0.2', { source: '10.0.0.1' })
  expect(relays()).toEqual(['10.0.0.1'])
})

test('the machine of a node is empty until the node states it', async () => {
  const { plane, directory } = await setUp()
  expect(directory().machineOfNode('n1')).toBe('')
  plane.registerSelf({ addresses: [], metadata: { machine: 'east' } })
  expect(['n1', 'n2'].map((node) => directory().machineOfNode(node))).toEqual(['east', ''])
})

describe('a drained machine that returns with a domain', () => {
  async function setUpRenamed() {
    const s = await setUp()
    for (const name of ['east', 'west']) await s.drain(name, ['10.0.0.1'])
    s.runAgent('north', '10.0.0.2')
    s.runAgent('east.example.org', '10.0.0.1')
    await s.drain('east-example-org', ['10.0.0.1'])
    return s
  }

  test('is found under both names, unlike an earlier machine at its address', async () => {
    const { find, directory } = await setUpRenamed()
    const renamed = { key: 'east-example-org', formerKeys: ['east'] }
    expect(['East', 'east.example.org', 'west'].map((name) => find(name))).toMatchObject([
      renamed,
      renamed,
      { key: 'west', formerKeys: [] },
    ])
    expect(['east-example-org', 'east'].map((key) => directory().formerKeysOf(key))).toEqual([
      ['east'],
      [],
    ])
  })

  test('is another machine if the old name has an agent', async () => {
    const { find, runAgent } = await setUpRenamed()
    runAgent('east', '10.0.0.3')
    expect([find('east').key, find('east.example.org').formerKeys]).toEqual(['east', []])
  })

  test.for([
    ['10.0.0.1,10.0.0.9', '10.0.0.1', true],
    ['10.0.0.1', '10.0.2.15,10.0.0.1', true],
    ['10.0.0.1,172.18.0.1', '10.0.0.1,10.0.0.3,172.18.0.1', true],
    ['fd00::9,fd00::1', 'fd00::1', true],
    ['10.0.0.1,10.0.0.9', '10.0.0.1,172.18.0.1', true],
    ['10.0.0.1,172.19.0.1', '10.0.0.1', true],
    ['10.0.0.1,10.0.0.9', '10.0.0.2,10.0.0.9', false],
    ['10.0.0.9,10.0.0.1', '10.0.0.9,10.0.0.2', false],
    ['10.0.0.1,fd00::9', '10.0.0.2,fd00::9', false],
    ['fd00::9,fd00::1', 'fd00::9,fd00::2', false],
    ['172.18.0.1', 'fd00::2,172.18.0.1', false],
  ] as const)('is the same machine if it had %s and has %s: %s', async ([had, has, isSame]) => {
    const s = await setUp()
    await s.drain('east', had.split(','))
    s.runAgent('east.example.org', has, { bridges: '172.18.0.1/16,172.19.0.1/16' })
    expect(s.find('east.example.org').formerKeys).toEqual(isSame ? ['east'] : [])
    expect(s.find('east').key).toBe(isSame ? 'east-example-org' : 'east')
  })

  test.for([
    [0, ['east']],
    [1, []],
  ] as const)('has, for a drain %i ms after its agent, the old names %j', async ([ms, keys]) => {
    const s = await setUp()
    s.runAgent('east.example.org', '10.0.0.1')
    await s.drain('east', ['10.0.0.1'], { sinceMs: s.clock.wallMs() + ms })
    expect(s.find('east.example.org').formerKeys).toEqual(keys)
  })

  test('counts the addresses of its agents in all envs together', async () => {
    const { find, runAgent, drain } = await setUp()
    await drain('east', ['10.0.0.1', '10.0.0.9'])
    runAgent('east.example.org', '10.0.0.2,10.0.0.9')
    runAgent('east.example.org', '10.0.0.9', { env: 'test' })
    expect(find('east.example.org').formerKeys).toEqual([])
  })

  test('is recognized by the addresses of its agent, whatever the inventory lists', async () => {
    const s = await setUp()
    await s.drain('east', ['10.0.0.1', '10.0.0.9'])
    s.runAgent('east.example.org', '10.0.0.1')
    await s.addAsUser('east.example.org', '10.0.0.7')
    expect(s.find('east.example.org').formerKeys).toEqual(['east'])
  })

  test('is recognized by the inventory while its agent is down', async () => {
    const s = await setUp()
    await s.drain('east', ['10.0.0.1'])
    await s.addAsUser('east.example.org', '10.0.0.1')
    expect(s.find('east.example.org').formerKeys).toEqual(['east'])
  })

  test('shows its old name only to a caller that may read all machines', async () => {
    const { find } = await setUpRenamed()
    const keysFor = (seesMachines: boolean) => {
      const viewer = viewerOf('default', { seesMachines })
      return [find('east', viewer).key, find('east.example.org', viewer).formerKeys]
    }
    expect(keysFor(true)).toEqual(['east-example-org', ['east']])
    expect(keysFor(false)).toEqual(['east', []])
  })
})
