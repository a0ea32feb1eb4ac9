/**
 * The example `sentinel-fetchers`, run as users do. The machines are small servers of this test.
 *
 * @module
 */

import { readdirSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { delimiter, join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import { systemClock } from '@rollcall/runtime'
import { Child, freePort, ROOT, temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { callJson } from '../support/http.ts'
import { startServer } from '../support/spawn-server.ts'

const PROGRAM = ['--import', 'tsx', 'examples/sentinel-fetchers/fetcher.ts']
const POOL = ['--import', 'tsx', 'examples/sentinel-fetchers/pool.ts']
const RESOURCE = 'GET:/orders/"\\d"/订单'
const GROUP = 'sentinel-fetchers'
/** How many calls each machine reports for a second. The digits of a sum show which were counted. */
const CALLS = [1, 10, 100, 1_000]
/** The most seconds of a machine that are printed again after a fetcher was killed. */
const REPEATED_MAX = 6
const BEAT_EVERY_MS = 10_000

interface Printed {
  readonly time: string
  readonly app: string
  readonly resource: string
  readonly pass: number
}

test.concurrent('two fetchers share the machines, and one continues when the other is killed', async () => {
  await using node = await startServer()
  await using client = new RollcallClient({ servers: [node.url] })
  await using machines = await startMachines(node.url, '127.0.0.1', CALLS)
  await using others = await startMachines(node.url, '127.0.0.2', [5])
  const options = { args: [...PROGRAM, '127.0.0.1/32'], env: { ROLLCALL_SERVER: node.url } }
  await using first = new Child(options)
  await using second = new Child(options)
  const countsOf = () =>
    CALLS.map((calls) => countSeconds([...first.stdout, ...second.stdout], calls))

  for (const fetcher of [first, second]) await fetcher.line('metrics', (line) => line)
  for (const shard of machines.shards) {
    await until('the machine has a checkpoint', () => client.groups.checkpoint(GROUP, shard))
  }
  const before = countsOf().flatMap((seconds) => [...seconds.values()])
  expect(new Set(before)).toEqual(new Set([1]))

  await first.kill9()
  const killedAtMs = systemClock.wallMs()
  await until(
    'all machines have metrics of a time after the kill',
    () => countsOf().every((seconds) => Math.max(...seconds.keys()) > killedAtMs) || undefined,
  )
  for (const seconds of countsOf()) {
    const times = [...seconds.keys()].sort((left, right) => left - right)
    const [from = 0] = times
    expect(times).toEqual(times.map((_, at) => from + at * 1_000))
    const repeated = [...seconds.values()].filter((count) => count !== 1)
    expect(repeated.length).toBeLessThanOrEqual(REPEATED_MAX)
  }
  expect(await second.stop()).toEqual({ code: null, signal: 'SIGTERM' })
  expect(await client.groups.get(GROUP)).toMatchObject({ members: [] })
  expect(others.requests).toBe(0)
})

test.concurrent('the pool follows the desired number, and counts each call once', async () => {
  await using node = await startServer()
  await using client = new RollcallClient({ servers: [node.url] })
  await using machines = await startMachines(node.url, '127.0.0.1', CALLS)
  await using store = await temporaryFolder()
  const put = (max: number, source: { sentinel: '*' } | { count: 0 } = { sentinel: '*' }) =>
    client.groups.put(GROUP, {
      source,
      debounceMs: 0,
      elastic: { shardsPerMember: 2, min: 1, max },
    })
  const untilLoads = (loads: string) =>
    until(`the fetchers have ${loads} machines`, async () => {
      const { members } = await client.groups.get(GROUP)
      return members.map(({ shards }) => shards).join() === loads || undefined
    })
  const stored = () => {
    const files = readdirSync(store.path).map((day) => readFileSync(join(store.path, day), 'utf8'))
    const lines = files.flatMap((text) => text.split('\n').slice(0, -1))
    return CALLS.map((calls) => countSeconds(lines, calls))
  }
  const [shard = ''] = machines.shards
  const checkpoint = () => client.groups.checkpoint(GROUP, shard)
  await put(5)
  const port = await freePort()
  const PATH = [join(ROOT, 'node_modules/.bin'), process.env['PATH']].join(delimiter)
  const args = [...POOL, '--store', store.path, '--port', String(port)]
  const pool = new Child({ args, env: { ROLLCALL_SERVER: node.url, PATH } })
  await using _ = {
    [Symbol.asyncDispose]: async () => {
      await pool.stop()
    },
  }

  await untilLoads('2,2')
  await until('all are stored', () => stored().every(({ size }) => size > 0) || undefined)
  // Without checkpoints, the remaining fetcher repeats seconds, as after a crash.
  await put(1, { count: 0 })
  await until('the checkpoint is gone', async () => !(await checkpoint()) || undefined)
  const before = stored().map(({ size }) => size)
  await put(1)
  await untilLoads('4')
  await until(
    'more is stored',
    () => stored().every(({ size }, at) => size > (before[at] ?? 0)) || undefined,
  )

  expect(new Set(stored().flatMap((seconds) => [...seconds.values()]))).toEqual(new Set([1]))
  await until('the counter equals the stored calls', async () => {
    const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text()
    const sum = stored().reduce((calls, { size }, at) => calls + size * (CALLS[at] ?? 0), 0)
    const labels = String.raw`{app="shop",resource="GET:/orders/\"\\d\"/订单"}`
    return text.includes(`\nsentinel_passed_total${labels} ${sum}\n`) || undefined
  })
  expect(await pool.stop()).toEqual({ code: 0, signal: null })
  expect(await client.groups.get(GROUP)).toMatchObject({ members: [] })
})

test.concurrent('a fetcher reads a machine whose checkpoint has another format', async () => {
  await using node = await startServer()
  await using client = new RollcallClient({ servers: [node.url] })
  await using _ = await startMachines(node.url, '127.0.0.1', [1])
  const saved = new AbortController()
  await client.work(GROUP, {
    settings: { source: { sentinel: '*' } },
    signal: saved.signal,
    async run(_shard, own) {
      await own.save(JSON.stringify({ position: { atMs: 0, lines: 0 } }))
      saved.abort()
    },
  })

  await using fetcher = new Child({ args: PROGRAM, env: { ROLLCALL_SERVER: node.url } })
  expect(await fetcher.line('metrics', (line) => line)).toContain('"app":"shop"')
})

/** Returns how often each second of the machine with this number of calls was printed. */
function countSeconds(lines: readonly string[], calls: number): ReadonlyMap<number, number> {
  const seconds = new Map<number, number>()
  for (const line of lines) {
    const { time, app, resource, pass } = JSON.parse(line) as Printed
    expect([app, resource]).toEqual(['shop', RESOURCE])
    const count = Math.floor(pass / calls) % 10
    const atMs = Date.parse(time)
    if (count > 0) seconds.set(atMs, (seconds.get(atMs) ?? 0) + count)
  }
  return seconds
}

/** Starts a machine for each number of calls, and reports them to the node as Sentinel's clients do. */
async function startMachines(url: string, ip: string, calls: readonly number[]) {
  const shards: string[] = []
  const beats: string[] = []
  const stopping = new AbortController()
  const keepAlive = async () => {
    while (await systemClock.sleep(BEAT_EVERY_MS, stopping.signal))
      await Promise.allSettled(beats.map((beat) => callJson(beat)))
  }
  const beating = keepAlive()
  const machines = {
    requests: 0,
    shards,
    async [Symbol.asyncDispose]() {
      stopping.abort()
      await beating
      for (const server of servers) {
        server.closeAllConnections()
        server.close()
      }
    },
  }
  const servers = calls.map((pass) =>
    createServer((request, response) => {
      machines.requests += 1
      const { pathname, searchParams } = new URL(request.url ?? '', url)
      expect(pathname).toBe('/metric')
      response.end(metricsOf(pass, searchParams))
    }),
  )
  for (const server of servers) {
    await new Promise<void>((resolve) => {
      server.listen(0, ip, resolve)
    })
    const { port } = server.address() as AddressInfo
    const beat = `${url}/registry/machine?app=shop&ip=${ip}&port=${port}&v=1.8.9&version=1&hostname=web&app_type=0&pid=1`
    expect(await callJson(beat)).toMatchObject({ success: true })
    beats.push(beat)
    shards.push(`shop/${ip}:${port}`)
  }
  return machines
}

/** The lines of `GET /metric`: both times are included, and the load of the machine is that of now. */
function metricsOf(pass: number, query: URLSearchParams): string {
  const lines = []
  const [from, to] = ['startTime', 'endTime'].map((name) =>
    Math.floor(Number(query.get(name)) / 1_000),
  )
  for (let second = from ?? NaN; second <= (to ?? NaN); second += 1) {
    lines.push(`${second}000|__total_inbound_traffic__|${pass}|0|${pass}|0|7|0|0|0`)
    lines.push(`${second}000|${RESOURCE}|${pass}|0|${pass}|0|7|0|1|1`)
  }
  lines.push(`${Math.floor(systemClock.wallMs() / 1_000)}000|__system_load__|12000|0|0|0|0|0|0|0`)
  return lines.map((line) => `${line}\n`).join('')
}
