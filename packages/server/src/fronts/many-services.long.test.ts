import { once } from 'node:events'
import { request, type IncomingMessage } from 'node:http'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { largestTurnBytes } from '../testing/observers/allocation-meter.ts'
import { accessText, as } from '../testing/security/access.ts'
import { setUpDns, type DnsHarness } from './dns/testing/set-up.ts'

const SERVICES = 20_000
/** A slice allocates 0.5 MB, and the first slice of a request a few times as much. */
const TURN_MAX_BYTES = 6_000_000
const FILL_MAX_MS = 120_000
const V1 = 'GET /registry/v1'
/** The last service in each order, and the only one that `team` may read. */
const LAST = 'zebra'
const FACTS = { ttlMs: 86_400_000, addresses: ['http://10.0.0.1:80'] }

const LISTS = [
  `${V1}/prometheus/targets`,
  `${V1}/overview`,
  `${V1}/services?env=*&prefix=z`,
  `${V1}/instances?q=${LAST}`,
  'GET /metrics/services',
  'GET /discovery/fetch/all',
  'POST /api/fetchall',
  'GET /v1/catalog/services',
  'GET /v1/catalog/node/10.0.0.2',
  'GET /eureka/apps',
  `GET /eureka/instances/${LAST}`,
  'GET /nacos/prometheus',
  `GET /nacos/v1/ns/service/list?pageNo=1&pageSize=${2 * SERVICES}`,
  'GET /nacos/v3/admin/ns/service/list?withInstances=true',
  `GET /nacos/v3/admin/ns/service/list?ignoreEmptyService=true&pageSize=${2 * SERVICES}`,
]

let dns: DnsHarness
let port: number

beforeAll(async () => {
  const all = [{ area: 'services', prefix: '', may: 'read' }] as const
  const access = accessText({ anonymous: all, team: [{ ...all[0], prefix: LAST }] })
  dns = await setUpDns({
    fronts: 'all',
    token: 'root',
    access,
    limits: { instancesMax: 2 * SERVICES },
  })
  const { app } = dns
  for (let at = 0; at < SERVICES; at += 1) app.register({ service: `s${at}` }, FACTS)
  const facts = { ...FACTS, addresses: ['http://10.0.0.2:80'], metadata: { name: LAST } }
  app.register({ service: LAST, id: LAST }, facts)
  app.register({ service: LAST, zone: 'far' }, FACTS)
  ;({ port } = await app.listen())
}, FILL_MAX_MS)
afterAll(() => dns[Symbol.asyncDispose]())

/** Keeps the answer in buffers, which the meter does not count. */
async function read(line: string, principal: string): Promise<Buffer> {
  const [method, path] = line.split(' ')
  const sent = request({ host: '127.0.0.1', port, method, path, agent: false, ...as(principal) })
  const [response] = (await once(sent.end(), 'response')) as [IncomingMessage]
  const chunks: Buffer[] = []
  for await (const chunk of response as AsyncIterable<Buffer>) {
    chunks.push(chunk)
    if (Buffer.concat(chunks.slice(-2)).includes('"more":false')) break
  }
  expect(response.statusCode).toBe(200)
  return Buffer.concat(chunks)
}

test.for(LISTS.flatMap((line) => [[line, 'root'] as const, [line, 'team'] as const]))(
  '%s for %s allocates little in each turn of the event loop',
  async ([line, principal]) => {
    const bytes = await largestTurnBytes(dns.app, async () => {
      const answer = await read(line, principal)
      expect(answer.includes(LAST)).toBe(true)
      expect(principal === 'team' && answer.includes('"s1"')).toBe(false)
    })
    expect(bytes).toBeLessThan(TURN_MAX_BYTES)
  },
)

test('the overview sends no empty pages for the services that its viewer may not read', async () => {
  await largestTurnBytes(dns.app, async () => {
    const text = String(await read(`${V1}/overview`, 'team'))
    expect(text).not.toContain('{"services":[],"more":true}')
  })
})

test('DNS queries share one scan for the zones, and use its result during the next scan', async () => {
  const bytes = await largestTurnBytes(dns.app, async () => {
    const first = ['far.rollcall', 'new.rollcall'].map((name) => dns.find(name))
    expect(await Promise.all(first)).toEqual(['NODATA', 'NXDOMAIN'])
    dns.app.register({ service: LAST, zone: 'new' }, FACTS)
    expect(dns.look('new.rollcall')).toBe('NXDOMAIN')
  })
  expect(bytes).toBeLessThan(TURN_MAX_BYTES)
  dns.app.run(3_000)
  await largestTurnBytes(dns.app, async () => {
    const scanning = dns.find('new.rollcall')
    expect(dns.look('far.rollcall')).toBe('NODATA')
    expect(await scanning).toBe('NODATA')
  })
})
