import { systemClock } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { run } from '../../testing/run.ts'
import { refusal, standIn } from '../../testing/stand-in.ts'
import { keepsTls } from './examine-cluster.ts'
import { cutOff, observedNodes, type ObservedNode } from './testing/observed-nodes.ts'

const FULL = { check: 'disk', message: 'The disk is full.' } as const

function doctor(servers: readonly ObservedNode[], ...args: string[]) {
  return run(['doctor', '--server', servers.map(({ server }) => server.url).join(','), ...args])
}

test('needs no relay if all nodes are servers', async () => {
  const { n1, n2, n3 } = await observedNodes()
  expect(await doctor([n1, n2, n3])).toMatchObject({
    code: 0,
    out: ['No risks found in 9 checks.'],
    err: [],
  })
  expect([n1, n2, n3].flatMap((node) => node.requests())).not.toContain('GET /cluster/doctor')
})

test('one server relays the question to a node that is no server', async () => {
  const { n1, n2, n3 } = await observedNodes()
  n3.report.risks = [FULL]
  expect(await doctor([n1, n2])).toMatchObject({ code: 1, out: ['n3: The disk is full.'] })
  const relays = [n1, n2].map((node) => node.requests().includes('GET /cluster/doctor'))
  expect([relays, n3.requests()]).toEqual([[true, false], []])
})

test('asks a running node directly if no server reaches it', async () => {
  const { n1, n2, n3 } = await observedNodes()
  for (const node of [n1, n2]) cutOff(node.peer('n3'))
  n3.report.risks = [FULL]
  expect((await doctor([n1])).out).toEqual([
    'n3: The disk is full.',
    expect.stringMatching(
      /^n1 and n2 cannot reach n3 at 127.0.0.1:\d+ \(timed out\), although n3 is running/,
    ),
  ])
})

test('asks a node of an earlier release directly for its sentences', async () => {
  const { n1, n3 } = await observedNodes()
  Object.assign(n3, { isEarlier: true }).report.risks = [FULL]
  expect(await doctor([n1])).toMatchObject({ out: ['n3: The disk is full.'], err: [] })
  n3.server.seen.length = 0
  await doctor([n1, n3])
  expect(n3.requests().filter((line) => line === 'GET /doctor')).toHaveLength(1)
})

test('sends no request to the address of a silent node, and advises no removal while it is open', async () => {
  const { n1, n2, n3 } = await observedNodes()
  for (const node of [n1, n2]) cutOff(node.peer('n3'), 'unheard')
  const { out, err } = await doctor([n1, n2])
  expect(out).toEqual([expect.stringContaining('the port of n3 is open to this command')])
  expect([err, n3.requests()]).toEqual([
    [expect.stringMatching(/^n3 was not examined: .*--server/)],
    [],
  ])

  await n3.server[Symbol.asyncDispose]()
  const { text } = await doctor([n1, n2], '--json')
  expect(JSON.parse(text)).toMatchObject({
    risks: [{ node: null, check: 'peers', message: expect.stringContaining('members remove n3') }],
    unexamined: [{ node: 'n3' }],
  })
})

test('does not advise to add a server that is already given', async () => {
  const { n1, n2, n3 } = await observedNodes()
  for (const node of [n1, n2]) cutOff(node.peer('n3'), 'unheard')
  await n3.server[Symbol.asyncDispose]()
  const { err } = await doctor([n1, n2, n3])
  expect(err).toEqual(['n3 was not examined: no node could pass on its report.'])
})

test('a node that only the other nodes can reach is no risk, and is named if it sends no report', async () => {
  const { n1, n3 } = await observedNodes()
  Object.assign(n3, { isEarlier: true, isClosing: true })
  expect(await doctor([n1])).toMatchObject({
    code: 0,
    err: [expect.stringMatching(/^n3 was not examined: /)],
  })
})

test('does not advise to start a server that the other nodes reach', async () => {
  const { n1, n3 } = await observedNodes()
  n3.isClosing = true
  expect((await doctor([n1, n3])).out).toEqual([
    expect.stringMatching(
      /The node n3 is running, so check the name and the port from this machine\.$/,
    ),
  ])
})

test('names a proxy as a possible cause if a node has received no token', async () => {
  await using server = await standIn(() =>
    refusal(401, 'unauthenticated', 'This node needs a token.'),
  )
  const { out } = await run(['doctor', '--server', server.url, '--token', 'sent'])
  expect(out).toEqual([expect.stringContaining(`no proxy at ${server.url} removes the header`)])
})

test('a cause stays until all checks that it fails are ignored', async () => {
  const { n1, n2, n3 } = await observedNodes()
  for (const node of [n1, n2]) cutOff(node.peer('n3'), 'unheard')
  await n3.server[Symbol.asyncDispose]()
  const { text } = await doctor([n1, n2], '--json', '--ignore', 'peers')
  expect(JSON.parse(text)).toMatchObject({ risks: [{ check: 'etcd' }] })
  expect((await doctor([n1, n2], '--ignore', 'peers,etcd')).code).toBe(0)
})

test('equal sentences are one line, and one entry for each node in JSON', async () => {
  const { n1, n2 } = await observedNodes()
  for (const { report } of [n1, n2]) report.risks = [FULL]
  expect((await doctor([n1])).out).toEqual(['n1, n2: The disk is full.'])
  expect(JSON.parse((await doctor([n1], '--json')).text)).toEqual({
    checks: 5,
    risks: [
      { node: 'n1', ...FULL },
      { node: 'n2', ...FULL },
    ],
  })
})

test.for([
  ['https://n3', ['https://n1'], true],
  ['http://n3', ['http://n1', 'http://n2'], true],
  ['http://n3', ['http://n1', 'https://n2'], false],
] as const)('the token may go to %s if the servers are %j: %s', ([url, servers, may]) => {
  expect(keepsTls(url, servers)).toBe(may)
})

test('names the server that has refused the command, but only among several', async () => {
  const { n1 } = await observedNodes()
  await using server = await standIn(() => refusal(401, 'unauthenticated', 'Not valid.'))
  const outOf = async (urls: string) => (await run(['doctor', '--server', urls])).out
  expect(await outOf(server.url)).toEqual(['Not valid.'])
  expect(await outOf(`${n1.server.url},${server.url}`)).toEqual([`${server.url}: Not valid.`])
})

test('a running server whose port is open may hang', async () => {
  const { n1, n2, n3 } = await observedNodes()
  for (const node of [n1, n2]) cutOff(node.peer('n3'))
  n3.isClosing = true
  const { out } = await doctor([n1, n2, n3])
  expect(out[0]).toMatch(/The port of n3 is open, so its process may hang or be overloaded\.$/)
  expect([n1, n2].flatMap((node) => node.requests())).not.toContain('GET /cluster/doctor')
})

test('does not take the report of another node at the address of a member', async () => {
  const { n1, n2, n3 } = await observedNodes()
  for (const node of [n1, n2]) cutOff(node.peer('n3'))
  n3.report.node = 'other'
  const { err } = await doctor([n1, n2])
  expect(err).toEqual([`n3 was not examined: its address ${n3.server.url} leads to other.`])
})

test.for([
  ['n1', 'n2'],
  ['n2', 'n1'],
] as const)(
  'visits a node that %s knows, although %s lacks its address',
  async ([knows, lacks]) => {
    const nodes = await observedNodes()
    const { n1, n2, n3 } = nodes
    cutOff(nodes[knows].peer('n3'), 'unheard')
    cutOff(Object.assign(nodes[lacks].peer('n3'), { url: '' }), 'unheard')
    expect((await doctor([n1, n2])).err).toEqual([expect.stringContaining(n3.server.url)])
    nodes[knows].peer('n3').url = ''
    expect((await doctor([n1, n2])).err).toEqual(['n3 was not examined: its address is unknown.'])
    expect((await doctor([n1, n2, n3])).err).toEqual([])
  },
)

test.for(['n1', 'n2'] as const)('trusts the address of a node that only %s hears', async (id) => {
  const nodes = await observedNodes()
  const { n1, n2, n3 } = nodes
  for (const node of [n1, n2]) cutOff(node.peer('n3'), node === nodes[id] ? 'heard' : 'unheard')
  await doctor([n1, n2])
  expect(n3.requests()).toContain('GET /doctor')
})

test.for([{ zone: 'west' }, { url: 'http://elsewhere:7070' }, { node: 'other' }])(
  'a report with %j is not that of the member',
  async (difference) => {
    const { n1, n2, n3 } = await observedNodes()
    for (const node of [n1, n2]) cutOff(node.peer('n3'), 'unheard')
    Object.assign(n3.report, difference, { peers: [] })
    expect((await doctor([n1, n2, n3])).err).toContainEqual(
      expect.stringMatching(/^n3 was not examined/),
    )
  },
)

test('asks a node directly if the relay fails', async () => {
  const { n1, n2 } = await observedNodes()
  const { checks, risks } = n1.report
  const body = { node: 'n1', nowMs: systemClock.wallMs(), checks, risks, observations: n1.report }
  await using server = await standIn(({ path }) =>
    path.endsWith('/v1/doctor') ? { status: 200, body } : refusal(404, 'route_not_found'),
  )
  n2.report.risks = [FULL]
  expect((await run(['doctor', '--server', server.url])).out).toEqual(['n2: The disk is full.'])
})
