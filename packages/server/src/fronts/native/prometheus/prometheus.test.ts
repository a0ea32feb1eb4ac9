import { expect, test, vi } from 'vitest'
import { accessText, as } from '../../../testing/security/access.ts'
import {
  setUpApp,
  type AppHarness,
  type AppSetUp,
  type Call,
} from '../../../testing/app-harness.ts'
import { recordingLog } from '../../../testing/observers/recording-log.ts'
import type { TargetGroup } from './groups.ts'

const ROOT = as('root-token')
const ROUTE = 'GET /prometheus/targets'

async function write(t: AppHarness, line: string, body: object): Promise<void> {
  const { status, text } = await t.api(line, { body, ...ROOT })
  if (status >= 300) throw new Error(text)
}

/** `m1` has an agent and two namespaces, `m2` only a resource, `m3` only an agent. */
async function setUp(options: AppSetUp = {}) {
  const t = await setUpApp({ token: 'root-token', ...options })
  const put = (service: string, id: string, body: object) =>
    write(t, `PUT /services/${service}/instances/${id}`, body)
  await put('web', 'b', { addresses: ['tcp://10.0.0.2:80'], status: 'down', tags: ['x'] })
  await put('web', 'a', {
    addresses: ['grpc://10.0.0.1:1', 'https://[fd00::1]:443/app', 'http://10.0.0.1:80'],
    hostname: 'm1',
    version: '2',
    tags: ['x', 'y'],
    metadata: {
      'a-b': '1',
      a_b: '2',
      'c.d': '3',
      'c-d': '4',
      __address__: 'other:1',
      'rollcall.displaced': 'x',
    },
  })
  await put('web', 'none', { addresses: [] })
  await put('db', 'c?zone=z2', { addresses: ['tcp://db.test:5432'] })
  await put('web', 'd?env=test', { addresses: ['http://10.0.0.4:80'] })
  await put('infra.machine', 'm1', { addresses: [], metadata: { addresses: '10.0.0.1,fd00::1' } })
  await put('infra.machine', 'm3?env=test', { addresses: [], metadata: { ip: 'a/b,fd00::3' } })
  await write(t, 'POST /namespaces', { name: 'shop', kind: 'leaf' })
  for (const [ns, hostname] of [
    ['shop', 'm1'],
    ['pool', 'm1'],
    ['pool', 'm2'],
  ]) {
    await write(t, `POST /resources/machine?ns=${ns}`, { properties: { hostname, rack: ns } })
  }
  const groups = async (query: string, call: Call = ROOT): Promise<TargetGroup[]> => {
    const { status, text } = await t.api(`${ROUTE}?${query}`, call)
    if (status !== 200) throw new Error(`${status} ${text}`)
    return JSON.parse(text) as TargetGroup[]
  }
  const ids = async (query: string, call?: Call): Promise<string> =>
    (await groups(query, call)).map(({ labels }) => labels['__meta_rollcall_id']).join(' ')
  return Object.assign(t, { put, groups, ids })
}

test('lists one target for each instance, with its labels', async () => {
  await using t = await setUp()
  const [db, a, b] = await t.groups('')
  expect([db?.targets, b?.targets]).toEqual([['db.test:5432'], ['10.0.0.2:80']])
  expect(a).toEqual({
    targets: ['[fd00::1]:443'],
    labels: {
      __scheme__: 'https',
      __meta_rollcall_service: 'web',
      __meta_rollcall_id: 'a',
      __meta_rollcall_env: 'default',
      __meta_rollcall_zone: 'z1',
      __meta_rollcall_status: 'up',
      __meta_rollcall_hostname: 'm1',
      __meta_rollcall_host: '[fd00::1]',
      __meta_rollcall_scheme: 'https',
      __meta_rollcall_version: '2',
      __meta_rollcall_tags: ',x,y,',
      __meta_rollcall_namespace: 'pool',
      __meta_rollcall_namespaces: ',pool,shop,',
      __meta_rollcall_metadata_a_b: '2',
      __meta_rollcall_metadata_c_d: '4',
      __meta_rollcall_metadata___address__: 'other:1',
    },
  })
  const [moved] = await t.groups('service=web&port=9')
  expect([moved?.targets, moved?.labels['__scheme__']]).toEqual([['[fd00::1]:9'], undefined])
  const { text, headers } = await t.api(`${ROUTE}?service=unknown`, ROOT)
  expect([text, headers['content-type']]).toEqual(['[]', 'application/json; charset=utf-8'])
})

test('filters, and refuses a query that is a mistake', async () => {
  await using t = await setUp()
  const MACHINES = 'kind=machines&port=1'
  for (const [query, ids] of Object.entries({
    'service=web&service=db&service=web': 'c a b',
    'service=web&env=*': 'a b d',
    'env=*': 'c a b d',
    'env=test': 'd',
    'prefix=w': 'a b',
    'zone=z2': 'c',
    'status=up': 'c a',
    'status=down&status=starting': 'b',
    'tag=x&tag=y': 'a',
    'version=2': 'a',
    'metadata.c.d=3': 'a',
    'ns=shop': 'a',
    [`${MACHINES}&ns=pool`]: 'm1 m2',
    [`${MACHINES}&status=up`]: 'm1 m3',
    [`${MACHINES}&env=test`]: 'm3',
    [`${MACHINES}&prefix=m2`]: 'm2',
    [`${MACHINES}&catalog=false`]: 'm1 m3',
  })) {
    expect([query, await t.ids(query)]).toEqual([query, ids])
  }
  const wrong = ['servce=web', 'kind=machines', 'service=infra.machine', 'service=a&prefix=a']
  for (const query of wrong) await expect(t.ids(query)).rejects.toThrow(/^400/)
  await expect(t.ids('ns=shpo')).rejects.toThrow(/^404/)
})

test('lists a machine once, from its agent and its namespaces', async () => {
  await using t = await setUp()
  expect(await t.groups('kind=machines&port=9100')).toMatchObject([
    {
      targets: ['10.0.0.1:9100'],
      labels: { __meta_rollcall_namespaces: ',pool,shop,', __meta_rollcall_property_rack: 'pool' },
    },
    { targets: ['m2:9100'], labels: { __meta_rollcall_status: 'down' } },
    { targets: ['[fd00::3]:9100'], labels: { __meta_rollcall_namespace: '' } },
  ])
})

test('offers loopback only to a caller on the same machine', async () => {
  await using t = await setUp({ trustedProxies: ['127.0.0.1'] })
  await t.put('local', 'l', { addresses: ['http://127.0.0.1:80'], hostname: 'm1' })
  const from = (ip: string) =>
    t.ids('service=local', { headers: { ...ROOT.headers, 'x-forwarded-for': ip } })
  expect([await from('10.0.0.1'), await from('10.0.0.2')]).toEqual(['l', ''])
})

test('shows only what the caller may read', async () => {
  const access = accessText({
    web: [{ area: 'services', prefix: 'web', may: 'read' }],
    shop: [{ area: 'namespaces', prefix: 'shop', may: 'read' }],
  })
  await using t = await setUp({ access })
  expect(await t.ids('', as('web'))).toBe('a b')
  expect(JSON.stringify(await t.groups('', as('web')))).not.toContain('shop')
  for (const query of ['service=db', 'ns=shop', 'kind=machines&port=1']) {
    await expect(t.ids(query, as('web'))).rejects.toThrow(/^403/)
  }
  expect(await t.groups('kind=machines&port=1', as('shop'))).toMatchObject([
    { targets: ['m1:1'], labels: { __meta_rollcall_namespaces: ',shop,' } },
  ])
})

test('warns once of a list of machines that lacks the namespaces without asking for that', async () => {
  const access = accessText({
    scrape: [{ area: 'services', prefix: '', may: 'read' }],
    web: [{ area: 'services', prefix: 'web', may: 'read' }],
  })
  const { log, lines } = recordingLog()
  await using t = await setUp({ access, log })
  const warnings = () => lines.filter((line) => line.startsWith('warn: Prometheus gets only'))
  const machines = 'kind=machines&port=1'
  expect(await t.ids(machines)).toBe('m1 m2 m3')
  for (const query of ['', `${machines}&catalog=false`]) await t.ids(query, as('scrape'))
  await expect(t.ids(machines, as('web'))).rejects.toThrow(/^403/)
  expect(warnings()).toEqual([])
  for (const _ of [1, 2]) expect(await t.ids(machines, as('scrape'))).toBe('m1 m3')
  expect(warnings()).toEqual([expect.stringContaining('{"principal":"scrape","from":"127.0.0.1"}')])
})

test('answers an error instead of a list that may lack targets or labels', async () => {
  await using t = await setUp()
  t.readiness.block('test', 'starting')
  await expect(t.ids('')).rejects.toThrow(/^503.*not_ready/)
  t.readiness.allow('test')
  vi.spyOn(t.catalog.catalog, 'readNow').mockReturnValue(undefined)
  await expect(t.ids('')).rejects.toThrow(/^503.*catalog=false/)
  expect(await t.ids('catalog=false')).toBe('c a b')
  t.plane.core.completeness.startOver(t.plane.core.time.nowMs())
  await expect(t.ids('catalog=false')).rejects.toThrow(/^503.*it is starting/)
  t.plane.core.completeness.hasBegunEmpty = true
  expect(await t.ids('catalog=false')).toBe('c a b')
})

test('an auxiliary port stays the same target, for those who may read its service', async () => {
  const access = accessText({ web: [{ area: 'services', prefix: 'web', may: 'read' }] })
  await using t = await setUp({ access })
  const listen = (service: string, role: string, env = 'default') => {
    const metadata = { bind: '::', 'rollcall.ports': '80,9090', 'rollcall.port-role': role }
    const body = { addresses: ['tcp://10.0.0.1:9090'], hostname: 'm1', tags: ['agent'], metadata }
    return t.api(`PUT /services/${service}/instances/m1:9090?env=${env}`, { body, ...ROOT })
  }
  const queries = [
    '',
    'service=web',
    'service=db',
    'prefix=x',
    'env=*',
    'ns=shop',
    'tag=agent',
    'status=down',
  ]
  const answersWith = async (role: string): Promise<Set<TargetGroup>[]> => {
    for (const service of ['web', 'x']) await listen(service, role)
    await listen('y', role, 'z')
    t.plane.tick()
    const answers = await Promise.all([
      ...queries.map((one) => t.groups(one)),
      t.groups('', as('web')),
    ])
    return answers.map((groups) => new Set(groups))
  }

  const listed = await answersWith('named')

  expect(await answersWith('auxiliary')).toEqual(listed)
  expect((await t.api('GET /services/web', ROOT)).text).not.toContain('9090')
  expect(await t.ids('', as('web'))).toBe('a b m1:9090')
})

test('a machine is one target if its agent reports the hostname in another letter case', async () => {
  await using t = await setUp()
  await t.put('infra.machine', 'M1', { addresses: [], metadata: { addresses: '10.0.0.9' } })
  await t.put('infra.machine', 'M2', { addresses: [], metadata: { addresses: '10.0.0.2' } })
  const machines = 'kind=machines&port=9100'
  expect((await t.ids(machines)).split(' ').sort()).toEqual(['M1', 'M2', 'm1', 'm3'])
  for (const prefix of ['m2', 'M2']) {
    expect(await t.groups(`${machines}&ns=pool&prefix=${prefix}`)).toMatchObject([
      { targets: ['10.0.0.2:9100'], labels: { __meta_rollcall_status: 'up' } },
    ])
  }
})
