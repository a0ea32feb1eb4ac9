import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { seededRandom, silentLog, start, systemClock } from '@rollcall/runtime'
import { temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { WorkingMemory } from '../bridges/index.ts'
import { loadConfig } from '../config/index.ts'
import { effectiveStatus } from '../instances/index.ts'
import { createMetrics } from '../telemetry/index.ts'
import { setUpCatalog } from '../testing/catalog/catalog-harness.ts'
import { threeMembers } from '../testing/routes/three-members.ts'
import { soon } from '../testing/soon.ts'
import { createBridges } from './bridges.ts'
import { createPlane } from './instances.ts'
import { RegistryNode } from './node.ts'

const HOUR_MS = 3_600_000
const OUT = 'out_of_service'

function configOf(data: string) {
  const flags = { data, http: '127.0.0.1:0', engine: 'memory' }
  return loadConfig({ flags, env: {}, readFile: () => '', hostname: 'n1' }).config
}

/** Runs the bridges of a node on a fake clock. */
async function startBridges(folder: string, { hasCatalog = true } = {}) {
  const harness = await setUpCatalog()
  const { clock } = harness
  if (!hasCatalog) harness.engine.cutOff()
  const restarted = hasCatalog ? undefined : await harness.another()
  const metrics = createMetrics({ ofProcess: false })
  const parts = {
    config: configOf(folder),
    folder,
    clock,
    random: seededRandom(1),
    log: silentLog,
    metrics,
    workingMemory: new WorkingMemory(2 ** 30),
    catalog: (restarted ?? harness).catalog,
  }
  const instances = createPlane(parts)
  const bridges = createBridges({
    ...parts,
    instances,
    cluster: threeMembers(),
    questions: { ask: () => expect.unreachable(), onQuestion: () => {} },
    access: undefined,
    isHearing: () => true,
  })
  const running = start(bridges.all)
  const refOf = (id: string) => ({ env: 'default', service: 'pay', id })
  return {
    drains: bridges.machineInstances.log,
    /** Registers an instance whose id is the name of its machine. */
    register: (hostname: string) =>
      instances.register({ ref: refOf(hostname), facts: { addresses: [], hostname } }),
    statusOf: (id: string) => effectiveStatus(instances.instance(refOf(id)).instance.record),
    clock,
    async [Symbol.asyncDispose]() {
      for (const part of [running, restarted, harness]) await part?.[Symbol.asyncDispose]()
      metrics.close()
    },
  }
}

/** Runs a whole node. Its catalog is in memory, so the catalog is empty after each start. */
async function startNode(data: string) {
  let url: string | undefined
  const parts = { config: configOf(data), clock: systemClock, random: seededRandom(1) }
  const running = start(new RegistryNode({ ...parts, log: silentLog, onReady: (at) => (url = at) }))
  const api = `${await until('the node is ready', () => url)}/registry/v1`
  return {
    async call(method: string, path: string, body?: object) {
      const json = { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
      const answer = await fetch(api + path, { method, ...(body && json) })
      const text = await answer.text()
      if (!answer.ok) throw new Error(text)
      return JSON.parse(text) as { readonly status?: string }
    },
    [Symbol.asyncDispose]: () => running[Symbol.asyncDispose](),
  }
}

test('a running node writes a hold to its data folder, and deletes the file after the undo', async () => {
  await using folder = await temporaryFolder()
  await using s = await startBridges(folder.path)
  const isSavedSoon = () => {
    s.clock.advanceNow(100)
    return existsSync(join(folder.path, 'holds.json'))
  }

  await s.drains.begin('pay-1', { holdMs: 24 * HOUR_MS })
  await soon('the file exists', isSavedSoon)
  await s.drains.end('pay-1')
  await soon('the file is deleted', () => !isSavedSoon())
})

test('a node that restarts without the catalog applies the holds in its data folder', async () => {
  await using folder = await temporaryFolder()
  {
    await using before = await startBridges(folder.path)
    await before.drains.begin('pay-1', { holdMs: HOUR_MS })
  }
  await using s = await startBridges(folder.path, { hasCatalog: false })

  s.register('pay-1')
  s.register('pay-2')

  expect([s.statusOf('pay-1'), s.statusOf('pay-2')]).toEqual([OUT, 'up'])
})

test('a running node applies a hold to the instances that it had before the hold', async () => {
  await using folder = await temporaryFolder()
  await using s = await startBridges(folder.path)
  s.register('pay-1')
  s.register('pay-2')

  await s.drains.begin('pay-1', { holdMs: HOUR_MS })
  await s.clock.advance(1_000)

  expect([s.statusOf('pay-1'), s.statusOf('pay-2')]).toEqual([OUT, 'up'])
})

test('a whole node reverts the drains of a hold that has left the catalog while the node was down', async () => {
  await using folder = await temporaryFolder()
  const path = '/services/pay/instances/a'
  const facts = { addresses: ['http://127.0.0.1:80'], hostname: 'pay-1' }
  {
    await using before = await startNode(folder.path)
    // Only a machine that the node knows can be held.
    await before.call('PUT', '/services/pay/instances/first', facts)
    await before.call('POST', `/machine/drain?host=pay-1&holdMs=${HOUR_MS}`)
    await before.call('PUT', path, facts)
    expect(await before.call('GET', path)).toMatchObject({ status: OUT })
  }
  expect(existsSync(join(folder.path, 'holds.json'))).toBe(true)

  await using node = await startNode(folder.path)

  const isUp = async () => (await node.call('GET', path)).status === 'up' || undefined
  await until('the instance is up', isUp)
})
