/**
 * `rollcall sentinel fetch` from the packed package, with stand-ins for the machines.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { mkdir, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { RollcallClient } from '@rollcall/client'
import { systemClock } from '@rollcall/runtime'
import {
  ROOT,
  SentinelStandIn,
  temporaryFolder,
  until,
  type Child,
} from '@rollcall/runtime/testing'
import { beforeAll, expect, test } from 'vitest'
import { archiveIn } from '../support/archive.ts'
import { call } from '../support/http.ts'
import { descendantsOf } from '../support/processes.ts'
import { startCli } from '../support/run-cli.ts'
import { startServer } from '../support/spawn-server.ts'

const GROUP = 'sentinel-fetchers'
const RESOURCE = 'GET:/orders/"\\d"/订单'
/** The calls of each machine in a second. The digits of a sum show how often each was counted. */
const CALLS = [1, 10, 100, 1_000]
const ALL = 1_111

let command = ''

beforeAll(async () => {
  const folder = await temporaryFolder()
  await promisify(execFile)('tar', ['-xzf', await archiveIn(folder.path), '-C', folder.path])
  const installed = join(folder.path, 'package')
  const { bin, dependencies } = JSON.parse(
    readFileSync(join(installed, 'package.json'), 'utf8'),
  ) as {
    bin: { rollcall: string }
    dependencies: object
  }
  await mkdir(join(installed, 'node_modules'))
  for (const name of Object.keys(dependencies)) {
    await symlink(join(ROOT, 'node_modules', name), join(installed, 'node_modules', name))
  }
  command = join(installed, bin.rollcall)
  return () => folder[Symbol.asyncDispose]()
})

async function openSite() {
  const node = await startServer({ command })
  const client = new RollcallClient({ servers: [node.url] })
  const folder = await temporaryFolder()
  const firstMs = Math.floor(systemClock.wallMs() / 1_000 - 20) * 1_000
  const machines = await Promise.all(CALLS.map((passed) => busyMachine(passed, firstMs)))
  const beat = () => Promise.all(machines.map((one) => call(node.url + one.heartbeat('shop'))))
  await beat()
  const started: Child[] = []
  const sums = () => sumsIn(folder.path)
  return {
    node,
    client,
    machines,
    beat,
    fetch(name: string, ...more: string[]) {
      const args = ['sentinel', 'fetch', '--store', join(folder.path, name), '--every', '500ms']
      const child = startCli([...args, ...more], { ROLLCALL_SERVER: node.url }, { command })
      started.push(child)
      return child
    },
    untilLoads: (loads: string) =>
      until(`the fetchers have ${loads} machines`, async () => {
        const { members } = await client.groups.get(GROUP)
        return members.map(({ shards }) => shards).join() === loads || undefined
      }),
    /** Waits for the present second, and checks all seconds up to it. */
    async expectEachOnce() {
      const lastMs = Math.floor(systemClock.wallMs() / 1_000) * 1_000
      await until('the present is stored', () => (sums().get(lastMs) ?? 0) >= ALL || undefined)
      const stored = sums()
      const seconds = Array.from({ length: (lastMs - firstMs) / 1_000 + 1 }, (_, at) => at)
      expect(seconds.map((at) => stored.get(firstMs + at * 1_000))).toEqual(seconds.map(() => ALL))
    },
    async [Symbol.asyncDispose]() {
      await Promise.all(started.map((child) => child.stop()))
      await client.close()
      for (const part of [...machines, node, folder]) await part[Symbol.asyncDispose]()
    },
  }
}

async function busyMachine(passed: number, firstMs: number) {
  const machine = await SentinelStandIn.open()
  machine.resources = [RESOURCE]
  machine.script = () => {
    const length = Math.floor((systemClock.wallMs() - firstMs) / 1_000)
    const second = { resource: RESOURCE, passed }
    machine.seconds = Array.from({ length }, (_, at) => ({ ...second, at: firstMs + at * 1_000 }))
    return undefined
  }
  return machine
}

/** The passed calls of each second, in all folders below `folder`. */
function sumsIn(folder: string) {
  const sums = new Map<number, number>()
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  for (const name of names.filter((one) => one.endsWith('.ndjson'))) {
    for (const line of readFileSync(join(folder, name), 'utf8').split('\n').slice(0, -1)) {
      const { time, app, resource, pass } = JSON.parse(line) as Record<string, string>
      if (app !== 'shop' || resource !== RESOURCE) throw new Error(`Unexpected: ${line}`)
      const atMs = Date.parse(time ?? '')
      sums.set(atMs, (sums.get(atMs) ?? 0) + Number(pass))
    }
  }
  return sums
}

const fetchersOf = ({ pid }: Child) => descendantsOf(pid)

const tokenOf = (name: string) => `${name}-0123456789abcdef0123456789abcdef`

const elastic = (max: number) => ({
  source: { sentinel: '*' },
  debounceMs: 0,
  elastic: { shardsPerMember: 2, min: 1, max },
})

test('the command needs no other step, and counts each second once when a fetcher is killed', async () => {
  await using site = await openSite()
  const pool = site.fetch('metrics')
  await site.expectEachOnce()
  expect(await site.client.groups.get(GROUP)).toMatchObject({ desiredMembers: 1, shards: 4 })

  await site.client.groups.put(GROUP, elastic(8))
  await site.untilLoads('2,2')
  process.kill(fetchersOf(pool)[0] ?? Number.NaN, 'SIGKILL')
  await site.expectEachOnce()

  expect(await pool.stop()).toEqual({ code: 0, signal: null })
  expect(await site.client.groups.get(GROUP)).toMatchObject({ members: [] })
  expect(pool.output).toContain('Runs 2 fetchers on this machine.')
  expect(pool.output).toMatch(/A fetcher has failed: \S+ has ended with SIGKILL/)
})

test('two commands with their own folders share the work through all kills', async () => {
  await using site = await openSite()
  await site.client.groups.put(GROUP, elastic(8))
  const leader = site.fetch('a', '--ttl', '5s')
  await site.untilLoads('2,2')
  const other = site.fetch('b', '--ttl', '5s')
  await until('each runs one', () => fetchersOf(leader).length === 1 || undefined)
  await site.untilLoads('2,2')
  await site.expectEachOnce()

  process.kill(fetchersOf(leader)[0] ?? Number.NaN, 'SIGKILL')
  await site.expectEachOnce()
  await site.untilLoads('2,2')

  await leader.kill9()
  await site.expectEachOnce()
  await until('the other leads', () => other.output.includes('Runs 2 fetchers') || undefined)

  await site.node.kill9()
  await using _ = await startServer({ command, data: site.node.data, http: site.node.http })
  await site.beat()
  await site.expectEachOnce()
  expect(await other.stop()).toEqual({ code: 0, signal: null })
})

test('a machine that returns continues from its checkpoint, in another folder', async () => {
  await using site = await openSite()
  // A node that has begun without instances removes no shard for 90 s.
  await site.node.stop()
  await using _ = await startServer({ command, data: site.node.data, http: site.node.http })
  const first = site.fetch('a', '--single')
  await site.expectEachOnce()
  for (const { ip, port } of site.machines) {
    const removal = `${site.node.url}/app/shop/machine/remove.json?ip=${ip}&port=${port}`
    expect((await call(removal, { method: 'POST' })).text).toContain('"success":true')
  }
  await site.untilLoads('0')
  await first.stop()

  site.fetch('b', '--single', '--backfill', '0s')
  await site.untilLoads('0')
  await site.beat()
  await site.expectEachOnce()
})

test('needs the rights of the manual, and calls only what the nodes may call', async () => {
  await using folder = await temporaryFolder()
  const page = readFileSync(join(ROOT, 'docs/reference/sentinel-fetch.md'), 'utf8')
  const rules = page.match(/^- \{ area: .*$/gm) ?? []
  const withRules = (name: string, some: readonly string[]) => ({
    principal: `  ${name}: { tokens: [sha256:${createHash('sha256').update(tokenOf(name)).digest('hex')}], policies: [${name}] }`,
    policy: `  ${name}:\n${some.map((rule) => `    ${rule}`).join('\n')}`,
  })
  const beats = "- { area: services, prefix: '', env: infra.sentinel, may: write }"
  const lacking = rules.map((_, at) => withRules(`lacks${at}`, rules.toSpliced(at, 1)))
  const all = [withRules('fetcher', rules), withRules('apps', [beats]), ...lacking]
  const access = join(folder.path, 'access.yaml')
  const lines = [
    'principals:',
    ...all.map((one) => one.principal),
    'policies:',
    ...all.map((one) => one.policy),
  ]
  await writeFile(access, lines.join('\n'))
  await using node = await startServer({ command, args: ['--access', access] })
  const firstMs = Math.floor(systemClock.wallMs() / 1_000 - 5) * 1_000
  await using direct = await busyMachine(1, firstMs)
  await using proxied = await busyMachine(10, firstMs)
  const headers = { authorization: `Bearer ${tokenOf('apps')}` }
  await call(node.url + direct.heartbeat('shop'), { headers })
  await call(node.url + proxied.heartbeat('shop'), { headers: { ...headers, via: 'proxy' } })
  const fetchAs = (name: string) => {
    const args = ['sentinel', 'fetch', '--store', folder.path, '--every', '200ms']
    return startCli([...args, '--token', tokenOf(name)], { ROLLCALL_SERVER: node.url }, { command })
  }

  expect(rules).toHaveLength(3)
  for (const at of rules.keys()) {
    await using refused = fetchAs(`lacks${at}`)
    expect((await refused.waitForEnd()).code).not.toBe(0)
    expect(refused.output).toContain(`lacks${at}`)
  }
  await using pool = fetchAs('fetcher')
  await until('it says why', () => /the heartbeat came through a proxy/.exec(pool.output)?.[0])
  expect(await until('it stores', () => sumsIn(folder.path).get(firstMs))).toBe(1)
  expect(await pool.stop()).toEqual({ code: 0, signal: null })
  expect(proxied.commands).toEqual([])
})
