/** `rollcall sentinel fetch` with Sentinel's own clients and Prometheus. Needs a JDK, and root. */

import { rmSync } from 'node:fs'
import type { GroupView, SentinelHistory } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { until, type Child } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { descendantsOf } from '../../support/processes.ts'
import {
  APP,
  FetchSite,
  GROUPS,
  killWithChildren,
  SLOWLY,
  untilInLog,
  type BusyShop,
} from './fetch-site.ts'
import {
  chartSums,
  counterSums,
  logFilesIn,
  loggedSums,
  missingIn,
  rowsIn,
  type Series,
  type Sums,
} from './sums.ts'

const RESOURCES = ['GET:/orders', 'limited', 'failing', '查询订单', 'say "\\d+" \\']
const LOST = 'sentinel_lost_seconds_total'
/** Of one resource of `BusyShop.java`. */
const CALLS_PER_SECOND_MAX = 17

/** Waits until both groups have these members and shards, and each member has work. */
async function untilGroups(site: FetchSite, wanted: { members: number; shards: number }) {
  for (const group of GROUPS) {
    const isSo = async () => {
      const { members, shards } = await site.get<GroupView>(`/groups/${group}`)
      const busy = members.filter((member) => member.shards > 0)
      return (busy.length === wanted.members && shards === wanted.shards) || undefined
    }
    await until(`the group ${group} has ${JSON.stringify(wanted)}`, isSo, SLOWLY)
  }
}

/** Waits until a shop has made the calls of so many further seconds. */
async function callFor({ child }: BusyShop, seconds: number) {
  const lines = child.stdout.length + seconds * RESOURCES.length
  const hasCalled = () => child.stdout.length >= lines || undefined
  await until(`${seconds} s of calls`, hasCalled, { withinMs: seconds * 1_000 + 100_000 })
}

async function stopAll(commands: readonly Child[]) {
  const ends = await Promise.all(commands.map((command) => command.stop()))
  expect(ends).toEqual(commands.map(() => ({ code: 0, signal: null })))
}

async function expectNoCounterFalls(site: FetchSite) {
  const falling = (await site.series()).filter(({ values }) =>
    values.some(([, value], at) => Number(value) < Number(values[at - 1]?.[1] ?? 0)),
  )
  expect(falling).toEqual([])
}

function chartOf(site: FetchSite, since: string, node: number) {
  const words = ['sentinel', 'metrics', APP, '--since', since, '--limit', '100']
  return until(`the chart of ${since} is complete`, async () => {
    const chart = await site.rollcall<SentinelHistory>(words, node)
    return chart.incomplete === undefined ? chart : undefined
  })
}

/** Kills fetchers and commands in every way. Returns the commands that run in the end. */
async function killCommands(site: FetchSite, shops: readonly BusyShop[]) {
  const leaders = GROUPS.map((group) => site.fetch(group))
  await site.untilStored(shops)
  for (const { pid } of leaders) process.kill(descendantsOf(pid)[0] ?? Number.NaN, 'SIGKILL')
  await site.untilStored(shops)

  const proxy = await site.startProxy(site.httpOf(1))
  const seconds = GROUPS.map((group) => site.fetch(group, [proxy.address]))
  await untilGroups(site, { members: 2, shards: 2 })
  await site.untilStored(shops)
  await Promise.all(leaders.map((leader) => leader.kill9()))
  await untilGroups(site, { members: 1, shards: 2 })
  await site.untilStored(shops)

  // Without the nodes, the checkpoints stay behind the stores, and the next owners repeat samples.
  const refused = await site.refusedWrites()
  proxy.child.signal('SIGSTOP')
  await site.untilStored(shops)
  await Promise.all([...seconds, proxy.child].map(killWithChildren))
  const thirds = GROUPS.map((group) => site.fetch(group))
  await site.untilStored(shops)
  expect(await site.refusedWrites()).toBeGreaterThan(refused)
  return thirds
}

test('each call counts once through all faults', { timeout: 900_000 }, async () => {
  await using site = await FetchSite.open()
  const prometheus = await site.startPrometheus()
  const first = await site.startNode(1, 'remote')
  await site.startNode(2, 'remote')
  await site.startNode(3, 'folder')
  const machine = await site.network.add()
  const heartbeats = await site.startProxy(site.httpOf(2), machine)
  const current = await site.startShop({ release: 'current', dashboard: site.httpOf(1) })
  const old = await site.startShop({ release: 'old', dashboard: heartbeats.address, machine })
  const shops = [current, old]
  await Promise.all(shops.map((shop) => shop.steady(RESOURCES)))

  const commands = await killCommands(site, shops)

  await first.kill9()
  await site.untilStored(shops)
  await site.startNode(1, 'remote')

  await prometheus.kill9()
  await callFor(current, 65)
  await site.startPrometheus()
  await site.untilStored(shops)

  await site.rollcall(['backup', site.pathOf('backup')])
  const backupIsOld = callFor(current, 60)
  heartbeats.child.signal('SIGSTOP')
  await untilGroups(site, { members: 1, shards: 1 })
  await callFor(old, 10)
  heartbeats.child.signal('SIGCONT')
  await site.untilStored(shops)

  await backupIsOld
  const refused = await site.refusedWrites()
  await site.rollcall(['restore', site.pathOf('backup')])
  await until(
    'samples are repeated',
    async () => (await site.refusedWrites()) > refused || undefined,
    SLOWLY,
  )
  await site.untilStored(shops)

  await Promise.all(shops.map((shop) => shop.steady([])))
  await site.untilStored(shops)
  const made = site.made()
  expect(Math.min(made['blocked limited'] ?? 0, made['failed failing'] ?? 0)).toBeGreaterThan(500)
  expect.soft(loggedSums(shops.map(({ logs }) => logs)), "Sentinel's own logs").toEqual(made)
  for (const group of GROUPS) expect.soft(await site.stored(group), group).toEqual(made)
  await stopAll(commands)
  const series = await site.series()
  expect.soft(counterSums(series, '')).toEqual(made)
  expect.soft(counterSums(series, '_5m')).toEqual(made)
  expect.soft(series.filter(({ metric }) => metric['__name__'] === LOST)).toEqual([])
  await expectNoCounterFalls(site)
  for (const [node, source] of [
    [1, 'query'],
    [3, 'folder'],
  ] as const) {
    for (const since of ['1h', '1d']) {
      const chart = await chartOf(site, since, node)
      expect.soft(chart).toMatchObject({ source, lostSeconds: 0 })
      expect.soft(chartSums(chart), `${since} from the ${source}`).toEqual(made)
    }
  }
})

/** Ends the calls. Returns what each store lacks, and how many seconds it has counted as lost. */
async function lossesOf(site: FetchSite, shop: BusyShop) {
  await shop.steady([])
  await site.untilStored([shop])
  const lost = (await site.series()).find(({ metric }) => metric['__name__'] === LOST)
  const rows = rowsIn<{ seconds: number }>(site.store, '.lost.jsonl')
  const missing = async (group: 'remote' | 'folder') =>
    missingIn(await site.stored(group), site.made())
  return [
    { missing: await missing('remote'), seconds: Number(lost?.values.at(-1)?.[1] ?? 0) },
    { missing: await missing('folder'), seconds: rows.reduce((sum, row) => sum + row.seconds, 0) },
  ]
}

function untilLogged(commands: readonly Child[], reason: RegExp) {
  const haveLogged = () => commands.every(({ output }) => reason.test(output)) || undefined
  return until(`the commands log ${reason.source}`, haveLogged)
}

async function startOneOfEach(site: FetchSite) {
  await site.startPrometheus()
  await site.startNode(1, 'remote')
  const shop = await site.startShop({ release: 'current', dashboard: site.httpOf(1) })
  const commands = GROUPS.map((group) => site.fetch(group))
  await shop.steady(RESOURCES)
  await site.untilStored([shop])
  return { shop, commands }
}

test('a name with a line break costs only the seconds that are counted as lost', async () => {
  await using site = await FetchSite.open()
  const { shop, commands } = await startOneOfEach(site)

  await shop.once('two\nlines')
  await untilLogged(commands, /Metrics are lost: .* its log is damaged there/)

  const losses = await lossesOf(site, shop)
  for (const { missing, seconds } of losses) {
    expect(missing).toHaveProperty(['passed two\nlines'])
    expect(seconds).toBeLessThanOrEqual(3)
    expect(Math.min(...Object.values(missing))).toBeGreaterThan(0)
    expect(Math.max(...Object.values(missing))).toBeLessThanOrEqual(seconds * CALLS_PER_SECOND_MAX)
  }
  await shop.steady(RESOURCES)
  await callFor(shop, 3)
  expect(await lossesOf(site, shop)).toEqual(losses)
  await expectNoCounterFalls(site)
})

test('a log that was deleted before it was fetched is counted as lost', async () => {
  await using site = await FetchSite.open()
  const { shop, commands } = await startOneOfEach(site)
  const none = { missing: {}, seconds: 0 }
  expect(await lossesOf(site, shop)).toEqual([none, none])
  const fetched = site.made()
  const stoppedMs = systemClock.monotonicMs()
  await stopAll(commands)

  await shop.steady(RESOURCES)
  await callFor(shop, 15)
  await shop.steady([])
  await untilInLog(shop, 'last')
  for (const file of logFilesIn(shop.logs)) rmSync(file)
  const deleted = missingIn(fetched, site.made())
  await shop.steady(RESOURCES)
  const gapSeconds = (systemClock.monotonicMs() - stoppedMs) / 1_000
  await untilLogged(
    GROUPS.map((group) => site.fetch(group)),
    /Metrics are lost: .* its log does not reach back that far/,
  )

  for (const { missing, seconds } of await lossesOf(site, shop)) {
    expect(missing).toEqual(deleted)
    expect(seconds).toBeGreaterThanOrEqual(15)
    expect(seconds).toBeLessThanOrEqual(gapSeconds + 10)
  }
  expect((await chartOf(site, '1h', 1)).lostSeconds).toBeGreaterThanOrEqual(15)
  await expectNoCounterFalls(site)
})

test('a busy resource has a chart after 600 URLs with ids', { timeout: 400_000 }, async () => {
  await using site = await FetchSite.open()
  await site.startPrometheus()
  await site.startNode(1, 'remote')
  const options = { release: 'current', dashboard: site.httpOf(1) } as const
  const [flooded, calm] = [await site.startShop(options), await site.startShop(options)]
  const first = site.fetch('remote')
  const ids = Array.from({ length: 600 }, (_, id) => `/orders/${id}`)
  for (let at = 0; at < ids.length; at += 100) await flooded.once(...ids.slice(at, at + 100))
  await untilLogged([first], /The limit of resources is reached: shop\S+ has too many resources/)
  await stopAll([first])

  const second = site.fetch('remote')
  await Promise.all([flooded, calm].map((shop) => shop.steady(['/checkout'])))
  await callFor(flooded, 3)
  await Promise.all([flooded, calm].map((shop) => shop.steady([])))
  const callsIn = (sums: Sums) => Object.values(sums).reduce((sum, calls) => sum + calls, 0)
  const made = site.made()
  const hasAll = async () => callsIn(await site.stored('remote')) === callsIn(made) || undefined
  await until('Prometheus has all calls', hasAll, SLOWLY)
  await stopAll([second])

  const series = await site.series()
  expect(series.filter(({ metric }) => metric['resource'] === '/checkout')).toSatisfy(
    (found: Series[]) => new Set(found.map(({ metric }) => metric['machine'])).size === 2,
  )
  expect(callsIn(counterSums(series, '_5m'))).toBe(callsIn(made))
  expect(await site.refusedWrites()).toBe(0)
  await expectNoCounterFalls(site)
  const chart = await chartOf(site, '1h', 1)
  expect(chart.points.reduce((sum, { passed }) => sum + passed, 0)).toBe(callsIn(made))
  // The calls before a resource counts as busy are in `__other__`.
  const missing = missingIn(chartSums(chart), made)['passed /checkout'] ?? 0
  expect(missing).toBeGreaterThanOrEqual(0)
  expect(missing).toBeLessThan(40)

  const stored = await site.stored('remote')
  const rare = ids.find((id) => !(`passed ${id}` in stored)) ?? ''
  const advice = await site.outputOf([
    'sentinel',
    'metrics',
    APP,
    '--since',
    '1h',
    '--resource',
    rare,
  ])
  expect(advice).toContain('rarely used resources count as __other__')
})
