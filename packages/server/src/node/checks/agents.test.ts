import { MACHINE_SERVICE, WAITING_SERVICE } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { setUpApp, type AppHarness } from '../../testing/index.ts'
import { agentRisks, OVERLAP_MS } from './agents.ts'

interface Given {
  readonly env?: string
  readonly zone?: string
  readonly tags?: string[]
  readonly pid?: string
}

const find = (t: AppHarness) => agentRisks({ instances: t.plane, clock: t.clock })

function hold(t: AppHarness, addresses: string, { tags = ['agent'], ...at }: Given = {}) {
  t.register({ service: MACHINE_SERVICE, id: 'db-1', ...at }, { tags, metadata: { addresses } })
}

function wait(t: AppHarness, addresses: string, { pid = '7', ...at }: Given = {}) {
  const ref = { service: WAITING_SERVICE, id: `db-1:${addresses.length}${addresses.at(-1)}`, ...at }
  t.register(ref, { metadata: { machine: 'db-1', addresses, pid } })
}

test('names both addresses while both agents are registered', async () => {
  await using t = await setUpApp()
  wait(t, '10.0.0.1')
  expect(await find(t)).toEqual([])
  hold(t, '10.0.0.2')
  expect(await find(t)).toEqual([
    expect.stringContaining(
      '2 agents use the hostname "db-1" in env "default". The agent at 10.0.0.2 has the name; the agent at 10.0.0.1 (pid 7) waits,',
    ),
  ])
})

test('reports agents with equal addresses only after the overlap of an upgrade', async () => {
  await using t = await setUpApp()
  hold(t, '10.0.0.1')
  wait(t, '10.0.0.1')
  await t.clock.advance(OVERLAP_MS - 1)
  expect(await find(t)).toEqual([])
  await t.clock.advance(1)
  expect(await find(t)).toHaveLength(1)
})

test.each([
  [2, 'the agents at 10.0.0.1 (pid 7) and at 10.0.0.2 (pid 7) wait,'],
  [3, ' and at 10.0.0.3 (pid 7) wait,'],
  [5, ' and at 10.0.0.3 (pid 7) and 2 more wait,'],
])('gives one sentence for %d waiting agents, in sorted order', async (count, text) => {
  await using t = await setUpApp()
  hold(t, '10.0.0.9')
  for (let at = count; at > 0; at -= 1) wait(t, `10.0.0.${at}`)
  expect(await find(t)).toEqual([expect.stringContaining(text)])
})

test('keeps envs and zones apart, and sorts the sentences', async () => {
  await using t = await setUpApp()
  for (const at of [{ env: 'b' }, { env: 'a' }, { zone: 'other' }]) wait(t, '10.0.0.1', at)
  hold(t, '10.0.0.2')
  expect(await find(t)).toEqual([])
  for (const at of [{ env: 'b' }, { env: 'a' }]) hold(t, '10.0.0.2', at)
  expect(await find(t)).toEqual([
    expect.stringContaining('env "a"'),
    expect.stringContaining('env "b"'),
  ])
})

test("does not count the report of lodastack's agent, and repeats no arbitrary text", async () => {
  await using t = await setUpApp()
  wait(t, '10.0.0.1 run this 1', { pid: 'x' })
  t.register({ service: WAITING_SERVICE, id: 'bare' })
  hold(t, '10.0.0.2', { tags: [] })
  expect(await find(t)).toEqual([])
  hold(t, '10.0.0.2')
  expect(await find(t)).toEqual([expect.stringContaining('at an unknown address waits')])
})
