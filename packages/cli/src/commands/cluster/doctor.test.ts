import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Diagnosis } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import type { ServerModule } from '../../server-module.ts'
import { NO_ACCESS, run } from '../../testing/run.ts'
import { refusal, standIn, type Answer } from '../../testing/stand-in.ts'

const RISKS: Diagnosis['risks'] = [
  { check: 'disk', message: 'The disk is full; free some space.' },
  { check: 'peers', message: 'n2 is lost; start it.' },
]

function diagnosis(more: Partial<Diagnosis> = {}): Answer {
  const checks: Diagnosis['checks'] = ['files', 'disk', 'peers']
  const body = { node: 'n1', nowMs: systemClock.wallMs(), checks, risks: [], ...more }
  return { status: 200, body }
}

/** Answers each request by closing the connection. */
function deadEnd() {
  return standIn(() => (response) => response.destroy())
}

test('reports how many checks found no risk', async () => {
  await using registry = await standIn(() => diagnosis())
  const { code, out } = await run(['doctor', '--server', registry.url])
  expect([code, out]).toEqual([0, ['No risks found in 5 checks.']])
  expect(registry.seen[0]).toMatchObject({ method: 'GET', path: '/registry/v1/doctor' })
})

test('prints a line for each risk and exits with 1, unless all of them are ignored', async () => {
  await using registry = await standIn(() => diagnosis({ risks: RISKS }))
  const argv = ['doctor', '--server', registry.url]
  expect(await run(argv)).toMatchObject({
    code: 1,
    out: ['n1: The disk is full; free some space.', 'n1: n2 is lost; start it.'],
  })
  expect(await run([...argv, '--ignore', 'disk,peers'])).toMatchObject({
    code: 0,
    out: ['No risks found in 3 checks.'],
  })
  const { code, text } = await run([...argv, '--json', '--ignore', 'disk'])
  expect([code, JSON.parse(text)]).toEqual([1, { checks: 4, risks: [{ node: 'n1', ...RISKS[1] }] }])
})

const MIB = 1_024 ** 2

/** Takes the value of each metric in MiB. */
function metricsOf(mibs: Readonly<Record<string, number>>): Answer {
  const lines = Object.entries(mibs).map(([name, mib]) => `${name} ${mib * MIB}\n`)
  return (response) =>
    response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4' }).end(lines.join(''))
}

const doctorWith = (mibs: Readonly<Record<string, number>>, ...args: string[]) =>
  doctorAt(metricsOf(mibs), ...args)

async function doctorAt(answer: Answer, ...args: string[]) {
  await using registry = await standIn(({ path }) => (path === '/metrics' ? answer : diagnosis()))
  return await run(['doctor', '--server', registry.url, ...args])
}

test('shows the parts of the memory, as far as the release of a node reports them', async () => {
  const ofAll = { rollcall_memory_limit_bytes: 256, rollcall_memory_live_bytes: 200 }
  const parts = {
    ...ofAll,
    rollcall_memory_stored_bytes: 190,
    'rollcall_memory_working_bytes{part="cachedAnswers"}': 8,
    'rollcall_memory_working_bytes{part="grpcBuffers"}': 2,
    rollcall_member_memory_bytes: 40,
    rollcall_member_memory_limit_bytes: 128,
  }
  const [total, verdict] = ['Memory of n1: 200.0 MiB of 256.0 MiB', 'No risks found in 5 checks.']
  expect(await doctorWith(parts)).toMatchObject({
    out: [verdict],
    err: [
      total,
      '  stored data and the program: 190.0 MiB',
      '  working memory: cached answers 8.0 MiB, gRPC buffers 2.0 MiB',
      '  etcd, in addition: 40.0 MiB of 128.0 MiB',
    ],
  })
  expect(await doctorWith(ofAll)).toMatchObject({ out: [verdict], err: [total] })
  expect(await doctorWith(parts, '--ignore', 'memory')).toMatchObject({ out: [verdict], err: [] })
  const { text } = await doctorWith({ ...parts, rollcall_member_memory_bytes: 0 }, '--json')
  expect((JSON.parse(text) as { memory: unknown }).memory).toEqual([
    {
      node: 'n1',
      limitBytes: 256 * MIB,
      liveBytes: 200 * MIB,
      storedBytes: 190 * MIB,
      workingBytes: { cachedAnswers: 8 * MIB, grpcBuffers: 2 * MIB },
    },
  ])
})

test('warns before the upgrade of a node that has much data and no memory limit', async () => {
  const heap = {
    nodejs_heap_size_used_bytes: 60,
    'nodejs_heap_space_size_used_bytes{space="new"}': 10,
  }
  expect(await doctorWith({ ...heap, nodejs_external_memory_bytes: 130 })).toMatchObject({
    code: 1,
    err: ['Memory of n1: 180.0 MiB, including garbage'],
    out: [
      expect.stringMatching(/^n1: This node uses up to 180 MiB.* at least 450 MiB.* 900 MiB\.$/),
    ],
  })
  expect((await doctorWith({ ...heap, nodejs_external_memory_bytes: 77 })).code).toBe(0)
})

test('says so if the caller may not read the metrics', async () => {
  expect(await doctorAt(refusal(403, 'forbidden'))).toMatchObject({
    code: 0,
    err: [expect.stringContaining('The memory of n1 is not shown')],
  })
})

test('rejects an unknown check', async () => {
  const { code, err } = await run(['doctor', '--ignore', 'disc'])
  expect([code, err]).toEqual([2, [expect.stringMatching(/^--ignore must be .*, not "disc"\.$/)]])
})

test('asks each server, and compares its clock with that of this machine', async () => {
  const nowMs = systemClock.wallMs() - 600_000
  await using first = await standIn(() => diagnosis())
  await using second = await standIn(() => diagnosis({ node: 'n2', nowMs }))
  await using old = await standIn(() => refusal(404, 'route_not_found'))
  await using silent = await deadEnd()
  const server = [first, second, old, silent].map(({ url }) => url).join(',')
  const { code, out } = await run(['doctor', '--server', server])
  expect([code, out]).toEqual([
    1,
    [
      'The clock of n2 is 10 m behind the clock of this machine; synchronize both, for example with NTP.',
      `The node at ${old.url} is older than this command and cannot check itself; update it.`,
      expect.stringMatching(
        /^No registry server answered; .* Start the node, or correct --server\.$/,
      ),
    ],
  ])
})

test('checks the given configuration if no node answers', async () => {
  await using silent = await deadEnd()
  const given: unknown[] = []
  const server: ServerModule = {
    ...NO_ACCESS,
    serverOptions: [],
    runServer: () => Promise.reject(new Error('not for this')),
    printConfig: () => Promise.reject(new Error('not for this')),
    checkConfig: (sources) => {
      given.push(sources)
      return Promise.resolve({ checks: ['disk'], risks: RISKS.slice(0, 1) })
    },
  }
  const argv = ['doctor', '--server', silent.url]
  expect((await run(argv, { server })).out).toHaveLength(1)
  const { code, out } = await run([...argv, '--data', './n1'], { server })
  expect([code, out.slice(1)]).toEqual([1, ['The disk is full; free some space.']])
  expect(given).toMatchObject([{ flags: { data: './n1', config: undefined }, env: {} }])
})

test('reports a certificate of the server that expires soon', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-doctor-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true, force: true })
  })
  const [key, cert] = [join(folder, 'key.pem'), join(folder, 'cert.pem')]
  const kind = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '2']
  const files = ['-keyout', key, '-out', cert, '-subj', '/CN=localhost']
  execFileSync('openssl', ['req', '-x509', ...kind, ...files], { stdio: 'pipe' })
  const server = createServer({ key: readFileSync(key), cert: readFileSync(cert) })
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve)
  })
  onTestFinished(() => {
    server.closeAllConnections()
    server.close()
  })
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`
  const { out } = await run(['doctor', '--server', url])
  expect(out).toEqual([
    expect.stringMatching(/^The certificate of https:.* expires on \d{4}-\d\d-\d\d; replace it\.$/),
    // The client does not trust its issuer.
    expect.stringMatching(/^No registry server answered/),
  ])
})
