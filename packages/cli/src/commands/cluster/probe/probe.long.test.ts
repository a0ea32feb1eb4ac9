import { deferred } from '@rollcall/runtime'
import { freePort } from '@rollcall/runtime/testing'
import { accessText } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { begin, run, type RunOptions } from '../../../testing/run.ts'
import {
  startEquals,
  startNode,
  startProxy,
  type ProxiedAnswer,
  type ProxyRule,
  type RealNode,
} from './testing/real-nodes.ts'

interface Report {
  readonly checks: number
  readonly risks: readonly { readonly check: string; readonly message: string }[]
  readonly notes?: readonly string[]
}

/** For the tests that wait for a time limit. */
const IMPATIENT: RunOptions = { env: { ROLLCALL_TIMEOUT: '2s' } }
const OPERATOR = [
  { area: 'operator', prefix: '', may: 'read' },
  { area: 'metrics', prefix: '', may: 'read' },
] as const

/** Returns only what the probe has found, since other findings depend on the machine. */
async function probe(servers: readonly string[], options?: RunOptions) {
  const { text, err } = await run(
    ['doctor', '--probe', '--json', '--server', servers.join()],
    options,
  )
  expect(err).toEqual([])
  const { risks, notes = [] } = JSON.parse(text) as Report
  return {
    risks: risks.filter(({ check }) => check === 'probe').map(({ message }) => message),
    notes: notes.filter((note) => /probe/i.test(note.replaceAll('rollcall-probe-', ''))),
  }
}

async function leftovers({ client }: RealNode): Promise<unknown[]> {
  const { entries } = await client.kv.list()
  const { services } = await client.services()
  return [...entries, ...services.filter(({ service }) => service !== 'infra.discovery')]
}

/** Makes a node look like one of 0.8.0. */
const asEarlierRelease: ProxyRule = async ({ path }, forward) => {
  const answer = await forward()
  if (!/\/(doctor|cluster)$/.test(path)) return answer
  const body = { ...(JSON.parse(String(answer.body)) as object), version: '0.8.0' }
  return { ...answer, body: Buffer.from(JSON.stringify({ ...body, observations: undefined })) }
}

test('two probes at once find nothing on a healthy node behind a proxy, and leave nothing', async () => {
  // The UDP port of this number on 127.0.0.1 is the lock of `freePort`.
  const node = await startNode('n1', { dns: `127.0.0.2:${await freePort()}` })
  await node.client.kv.retention.set('infra', 5)
  await node.client.kv.syntax.set('infra')
  const servers = [node.url, await startProxy(node, (_, forward) => forward())]
  const env = { ROLLCALL_ENV: 'other', ROLLCALL_CONSUMER: 'script' }

  const clean = { risks: [], notes: [] }
  expect(await Promise.all([probe(servers, { env }), probe(servers)])).toEqual([clean, clean])

  expect(await leftovers(node)).toEqual([])
  const metrics = await (await fetch(`${node.url}/metrics/services`)).text()
  expect(metrics).toContain('service="infra.probe",env="default"')
  expect(metrics).not.toMatch(/idle_seconds\{|env="other"/)
  expect(await node.client.metricsText()).toMatch(/dns_queries_total\{.*answered.*\} 4/)
})

test('writes nothing without the option, or if the check is ignored', async () => {
  const methods = new Set<string>()
  const url = await startProxy(await startNode('n1'), ({ method }, forward) => {
    methods.add(method)
    return forward()
  })
  await run(['doctor', '--server', url])
  const { err } = await run(['doctor', '--server', url, '--probe', '--ignore', 'probe'])
  expect([...methods]).toEqual(['GET'])
  expect(err).toContainEqual(expect.stringContaining('--probe has no effect'))
})

test('finds a proxy with a body limit, and one that loses large requests', async () => {
  const node = await startNode('n1')
  const limited = await startProxy(node, async ({ body }, forward) =>
    body.length > 4_096 ? { status: 413 } : await forward(),
  )
  const losing = await startProxy(node, ({ body }, forward) =>
    body.length > 1_400 ? deferred<ProxiedAnswer>().promise : forward(),
  )
  const { risks } = await probe([node.url, limited, losing], IMPATIENT)
  expect(risks).toEqual([expect.stringContaining('a key of several kilobytes')])
  expect(risks[0]).toContain(`${limited} (HTTP 413)`)
  expect(risks[0]).toContain(`${losing} (timed out)`)
  expect(risks[0]).not.toContain('n1 at')
})

test('finds a proxy that caches', async () => {
  const cache = new Map<string, ProxiedAnswer>()
  const url = await startProxy(await startNode('n1'), async ({ method, path }, forward) => {
    const answer = cache.get(method + path) ?? (await forward())
    if (method === 'GET') cache.set(method + path, answer)
    return answer
  })
  expect((await probe([url])).risks).toEqual([expect.stringContaining('Turn off the cache')])
})

test('probes a node that is no server, and does not repeat that equals have separate catalogs', async () => {
  const [n1, n2] = await startEquals()
  expect(await probe([n1.url])).toEqual({
    risks: [],
    notes: [
      expect.stringContaining(`n2 at ${n2.url}, which the findings of "catalog" can explain`),
    ],
  })
  expect((await n2.client.leases.list()).leases).toEqual([])
})

test('finds another default env, and does not blame replication for it', async () => {
  const [n1, n2] = await startEquals({ env: 'prod' })
  expect((await probe([n1.url])).risks).toEqual([
    expect.stringContaining(`n1 at ${n1.url} ("default") and n2 at ${n2.url} ("prod")`),
  ])
})

test('finds a load balancer that sends clients to a node outside the cluster', async () => {
  const [node, stranger] = [await startNode('n1'), await startNode('n2')]
  const url = await startProxy(stranger, async ({ path }, forward) => {
    if (!path.endsWith('/doctor')) return await forward()
    const body = Buffer.from(JSON.stringify(await node.client.diagnose()))
    return { status: 200, headers: { 'content-type': 'application/json' }, body }
  })
  expect((await probe([node.url, url], IMPATIENT)).risks.toSorted()).toEqual([
    expect.stringContaining('did not find its instance'),
    expect.stringContaining('did not find its key'),
  ])
})

test('does not expect two sites to share their data', async () => {
  const sites = [await startNode('n1', { zone: 'east' }), await startNode('n1', { zone: 'west' })]
  expect(await probe(sites.map(({ url }) => url))).toEqual({ risks: [], notes: [] })
})

test('an advertised address that only the nodes reach is a note', async () => {
  const [n1, n2] = await startEquals()
  const closed = `127.0.0.1:${await freePort()}`
  const url = await startProxy(n1, async (_, forward) => {
    const { body, ...answer } = await forward()
    return { ...answer, body: Buffer.from(String(body).replaceAll(n2.address, closed)) }
  })
  expect(await probe([url])).toEqual({
    risks: [],
    notes: [expect.stringContaining(`advertised address: n2 at http://${closed} (refused)`)],
  })
})

test('missing rights are notes, and cause no refused write', async () => {
  const access = accessText({ monitor: OPERATOR })
  const { url } = await startNode('n1', { access, dns: `127.0.0.2:${await freePort()}` })
  const { risks, notes } = await probe([url], { env: { ROLLCALL_TOKEN: 'monitor' } })
  expect([risks, notes.toSorted()]).toEqual([
    [],
    [
      expect.stringContaining('refuses queries from this machine'),
      expect.stringContaining('write the keys below infra.probe/; write the service infra.probe'),
    ],
  ])
})

test('counts an address as a check only if it could be probed', async () => {
  const writes = (['keys', 'services'] as const).map(
    (area) => ({ area, prefix: '', may: 'write' }) as const,
  )
  const access = accessText({ monitor: OPERATOR, prober: [...OPERATOR, ...writes] })
  const { url } = await startNode('n1', { access })
  const checksOf = async (token: string, ...args: string[]) => {
    const { text } = await run(['doctor', '--json', '--server', url, '--token', token, ...args])
    return (JSON.parse(text) as Report).checks
  }
  const unprobed = await checksOf('monitor')
  expect(await checksOf('monitor', '--probe')).toBe(unprobed)
  expect(await checksOf('prober', '--probe')).toBe(unprobed + 1)
})

test('needs only the rights for its own names', async () => {
  const own = (['keys', 'services'] as const).map(
    (area) => ({ area, prefix: 'infra.probe', may: 'write' }) as const,
  )
  const { url } = await startNode('n1', { access: accessText({ monitor: [...OPERATOR, ...own] }) })
  const found = await probe([url], { env: { ROLLCALL_TOKEN: 'monitor' } })
  expect(found).toEqual({ risks: [], notes: [] })
})

test('uses a reserved env at a node of an earlier release, and finds its peers', async () => {
  const [n1, n2] = await startEquals()
  const puts: string[] = []
  const url = await startProxy(n1, (request, forward) => {
    if (request.method === 'PUT') puts.push(request.path)
    return asEarlierRelease(request, forward)
  })
  const { risks, notes } = await probe([url])
  expect(puts).toContainEqual(expect.stringMatching(/rollcall-probe\/.*env=infra.probe/))
  expect(risks).toEqual([])
  expect(notes).toContainEqual(expect.stringMatching(`port is unknown: .*n2 at ${n2.url}`))
})

test('leaves a server that does not answer to the check "answer"', async () => {
  expect(await probe([`http://127.0.0.1:${await freePort()}`])).toEqual({ risks: [], notes: [] })
})

test('cleans up after Ctrl-C', async () => {
  const node = await startNode('n1')
  const reading = { kv: deferred(), services: deferred() }
  const url = await startProxy(node, ({ method, path }, forward) => {
    const part = /\/(kv|services)\/infra\.probe/.exec(path)?.[1]
    if (method !== 'GET' || part === undefined) return forward()
    reading[part === 'kv' ? 'kv' : 'services'].resolve()
    return deferred<ProxiedAnswer>().promise
  })
  const running = begin(['doctor', '--probe', '--server', url, '--timeout', '1m'])
  await Promise.all([reading.kv.promise, reading.services.promise])
  expect(await leftovers(node)).toHaveLength(2)

  running.stop()

  expect([await running.code, running.out]).toEqual([1, []])
  expect(running.err).toEqual([expect.stringContaining('The probe was interrupted.')])
  expect(await leftovers(node)).toEqual([])
})
