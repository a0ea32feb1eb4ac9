import { expect, test } from 'vitest'
import { run } from '../../testing/run.ts'
import { cutOff, observedNodes } from './testing/observed-nodes.ts'

const REMOVAL = 'DELETE /cluster/members/n1'
const answering = (answer: boolean) => ({ confirm: () => Promise.resolve(answer) })
const NEVER_ASKED = { confirm: () => expect.unreachable() }

/** The port of n3 is closed, so n3 sees the other nodes as lost. */
async function setUp() {
  const nodes = await observedNodes()
  for (const id of ['n1', 'n2'] as const) {
    cutOff(nodes[id].peer('n3'))
    nodes.n3.peer(id).state = 'unheard'
  }
  return { ...nodes, argv: ['members', 'remove', 'n1', '--server', nodes.n3.server.url] }
}

test('on a terminal, shows the closed port and removes a running node only after a yes', async () => {
  const { n3, argv } = await setUp()
  expect(await run(argv, answering(false))).toMatchObject({
    code: 1,
    err: [
      expect.stringMatching(/^n1 is running\./),
      expect.stringContaining('n1 and n2 cannot reach n3'),
      expect.stringContaining('Nothing was changed'),
    ],
  })
  expect(n3.requests()).not.toContain(REMOVAL)
  expect((await run(argv, answering(true))).code).toBe(0)
  expect(n3.requests()).toContain(REMOVAL)
})

test.for([
  [[], {}],
  [['--yes'], NEVER_ASKED],
  [['--json'], NEVER_ASKED],
] as const)('a script with the options %j sends only the removal', async ([args, options]) => {
  const { n3, argv } = await setUp()
  expect((await run([...argv, ...args], options)).code).toBe(0)
  expect(n3.requests()).toEqual([REMOVAL])
})

test('does not ask about a node that answers nobody', async () => {
  const { n1, n2, n3, argv } = await setUp()
  await n1.server[Symbol.asyncDispose]()
  for (const node of [n2, n3]) cutOff(node.peer('n1'), 'unheard')
  expect((await run(argv, NEVER_ASKED)).code).toBe(0)
})

test('asks about a node that only this command reaches', async () => {
  const { n1, n2, n3, argv } = await setUp()
  for (const node of [n2, n3]) cutOff(node.peer('n1'), 'unheard')
  const { err } = await run(argv, answering(false))
  expect(err[0]).toMatch(/^n1 may be running, since its port is open\./)
  expect([n1.requests(), n3.requests().includes(REMOVAL)]).toEqual([[], false])
})

test('asks if the server is of an earlier release', async () => {
  const { n3, argv } = await setUp()
  Object.assign(n3, { isEarlier: true })
  const { err } = await run(argv, answering(false))
  expect(err[0]).toMatch(/^n1 may be running; no node has reported on it\./)
  expect(n3.requests()).not.toContain(REMOVAL)
})
