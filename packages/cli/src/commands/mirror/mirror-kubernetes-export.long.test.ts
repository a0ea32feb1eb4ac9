import { describe, expect, test } from 'vitest'
import { recordedStatus } from '../../testing/kubernetes/api-server.ts'
import { becomes, said, setUp } from '../../testing/kubernetes/mirror-set-up.ts'
import { run } from '../../testing/run.ts'

const EXPORT = ['--only', 'from-rollcall', '--export', 'billing,pay*', '--into', 'machines']

describe('into Kubernetes', () => {
  test('keeps a Service with slices, which stays when it is empty, until --remove', async () => {
    const { api, client, start, once, register, slices, endpoints } = await setUp()
    await register('billing', 'a', 'http://198.51.100.101:8080')
    await register('billing', 'b', 'http://198.51.100.102:8081')
    await register('unchosen', 'a', 'http://198.51.100.103:8080')
    const mirror = start(...EXPORT)
    await becomes(() => endpoints('billing')).toEqual([
      '198.51.100.101 true',
      '198.51.100.102 true',
    ])
    const { uid } = api.find('services', 'machines/billing')?.metadata ?? {}
    expect(slices('billing')).toMatchObject(
      [1, 2].map(() => ({ metadata: { ownerReferences: [{ uid }] } })),
    )

    await client.patch({ service: 'billing', id: 'a' }, { statusOverride: 'out_of_service' })
    await client.cancel({ service: 'billing', id: 'b' })
    await becomes(() => endpoints('billing')).toEqual(['198.51.100.101 false'])
    await client.cancel({ service: 'billing', id: 'a' })
    await becomes(() => slices('billing')).toEqual([])
    mirror.stop()
    await mirror.code

    expect(api.writes.filter((write) => write.includes('services'))).toEqual([
      'POST machines/services',
    ])
    const { out } = await once('--remove', '--only', 'from-rollcall', '--into', 'machines')
    expect(out).toEqual(['Kubernetes (machines): remove billing (Service)'])
    expect(api.find('services', 'machines/billing')).toBeUndefined()
  })

  test('reports once what Kubernetes cannot hold or somebody else owns, and exports the rest', async () => {
    const { api, start, register, endpoints } = await setUp()
    api.put('services', { metadata: { name: 'payroll', namespace: 'machines' }, spec: {} })
    await register('payroll', 'a', 'http://198.51.100.101:80')
    await register('pay_out', 'a', 'http://198.51.100.101:80')
    await register('billing', 'named', 'http://db.example.com:80')
    const mirror = start(...EXPORT)
    await becomes(() => mirror.err).toHaveLength(4)

    await register('billing', 'a', 'http://198.51.100.101:80')

    await becomes(() => endpoints('billing')).toEqual(['198.51.100.101 true'])
    expect(
      mirror.err
        .slice(1)
        .map((line) => line.split(':')[0])
        .sort(),
    ).toEqual([
      'Cannot export "named" of "billing"',
      'Cannot export "pay_out"',
      'Cannot export "payroll"',
    ])
    expect(api.writes).toEqual(['POST machines/services', 'POST machines/endpointslices'])
  })

  test('exports a Eureka instance with a host name by its ipAddr', async () => {
    const { registry, start, endpoints } = await setUp()
    const register = (instanceId: string | undefined, hostName: string, ipAddr: string) => {
      const instance = { instanceId, hostName, ipAddr, app: 'BILLING', port: { $: 8080 } }
      const body = { instance: { ...instance, dataCenterInfo: { name: 'MyOwn' } } }
      return registry.t.ask('POST /eureka/apps/BILLING', { body })
    }
    await register('a', 'localhost', '198.51.100.101')
    await register('b', 'localhost', '2001:db8::1')
    await register(undefined, 'vm-3.example.com', '198.51.100.103')
    await register('d', '198.51.100.104', '172.17.0.2')

    start(...EXPORT)

    await becomes(() => endpoints('billing')).toEqual([
      '198.51.100.101 true',
      '198.51.100.103 true',
      '198.51.100.104 true',
      '2001:db8::1 true',
    ])
  })

  test('neither changes nor removes the Services of a mirror with another name', async () => {
    const { api, start, once, register, endpoints } = await setUp()
    await register('billing', 'a', 'http://198.51.100.101:80')
    await register('payroll', 'a', 'http://198.51.100.102:80')
    const into = ['--only', 'from-rollcall', '--into', 'machines']
    const west = start(...into, '--export', 'payroll', '--name', 'west')
    await becomes(() => endpoints('payroll')).toHaveLength(1)
    west.stop()
    await west.code

    const east = start(...EXPORT)
    await said(east, /^Cannot export "payroll"/)
    await becomes(() => endpoints('billing')).toHaveLength(1)
    east.stop()
    await east.code
    await once('--remove', ...into)

    expect(api.find('services', 'machines/billing')).toBeUndefined()
    expect(api.find('services', 'machines/payroll')).toBeDefined()
    expect(endpoints('payroll')).toEqual(['198.51.100.102 true'])
  })

  test('keeps a slice that another owner has added to its Service', async () => {
    const { api, start, register, slices, endpoints } = await setUp()
    await register('billing', 'a', 'http://198.51.100.101:80')
    start(...EXPORT)
    await becomes(() => slices('billing')).toHaveLength(1)
    const [own = expect.unreachable()] = slices('billing')
    const labels = { ...own.metadata.labels, 'rollcall/owner': 'west' }
    const metadata = { name: 'added-by-west', namespace: 'machines', labels }
    api.put('endpointslices', { ...own, metadata })

    await register('billing', 'b', 'http://198.51.100.102:80')
    await becomes(() => endpoints('billing')).toHaveLength(2)
    // This write starts only after the previous write has deleted its unused slices.
    await register('billing', 'c', 'http://198.51.100.103:80')
    await becomes(() => endpoints('billing')).toHaveLength(3)

    expect(api.find('endpointslices', 'machines/added-by-west')).toBeDefined()
  })

  test('leaves a Service alone that somebody else creates just before the write', async () => {
    const { api, start, register } = await setUp()
    await register('billing', 'a', 'http://198.51.100.101:80')
    api.interfere = ({ method }) => {
      const metadata = { name: 'billing', namespace: 'machines' }
      if (method === 'POST') api.put('services', { metadata, spec: {} })
      return undefined
    }

    await said(start(...EXPORT), /^Cannot export "billing"/)

    expect(api.writes).toEqual(['POST machines/services'])
  })

  test('copies no copy back, in either direction, and two replicas agree', async () => {
    const { api, start, states, register, endpoints } = await setUp()
    const metadata = { name: 'machines', annotations: { 'rollcall/mirror': 'true' } }
    api.put('namespaces', { metadata })
    const mirrors = [1, 2].map(() => start('--export', '*', '--into', 'machines'))
    await becomes(() => states('search')).toHaveLength(1)

    for (const at of [1, 2, 3]) {
      await register('billing', `m${at}`, `http://198.51.100.10${at}:80`)
      await becomes(() => endpoints('billing')).toHaveLength(at)
    }
    api.remove('services', 'shop/search')
    await becomes(() => states('search')).toEqual([])

    expect(await states('billing')).toEqual(['m1 up', 'm2 up', 'm3 up'])
    expect(api.find('services', 'machines/db')).toBeUndefined()
    const lines = mirrors.flatMap(({ out, err }) => [...out, ...err])
    expect(lines.filter((line) => /remove (?!search)|Cannot|refuses/.test(line))).toEqual([])
  })

  test('removes no endpoint while the node may lack instances', async () => {
    const { registry, client, start, register, endpoints } = await setUp()
    await register('billing', 'a', 'http://198.51.100.101:80')
    const mirror = start(...EXPORT, '--keep', '0s')
    await becomes(() => endpoints('billing')).toHaveLength(1)

    const { completeness, time } = registry.t.plane.core
    completeness.startOver(time.nowMs())
    await client.cancel({ service: 'billing', id: 'a' })
    await said(mirror, /^Keeping the copies .* may lack instances, because it is starting/)
    expect(endpoints('billing')).toHaveLength(1)
    completeness.complete()

    await becomes(() => endpoints('billing')).toEqual([])
  })

  test('writes the Service again after its deletion, and after a refusal', async () => {
    const { api, start, register, slices } = await setUp()
    await register('billing', 'a', 'http://198.51.100.101:80')
    const mirror = start(...EXPORT, '--ttl', '9s')
    await becomes(() => slices('billing')).toHaveLength(1)

    api.interfere = ({ method }) => (method === 'GET' ? undefined : recordedStatus('403'))
    api.remove('services', 'machines/billing')
    await said(mirror, /^Cannot write to Kubernetes \(machines\)/)
    api.interfere = () => undefined
    await said(mirror, /accepts writes again/)

    const { uid } = api.find('services', 'machines/billing')?.metadata ?? {}
    expect(slices('billing')).toMatchObject([{ metadata: { ownerReferences: [{ uid }] } }])
  })
})

test.each([
  [['http://127.0.0.1:2'], /^Give each cluster its own --name/],
  [['http://127.0.0.1:2', '--name', 'east-'], /^Give each cluster its own --name/],
  [['--name', 'east'], /^Outside of a pod, give the URL/],
  [['--name', 'east', '--namespace', 'a/b'], /^A namespace of Kubernetes has/],
  [['--name', 'east', '--export', 'a'], /give both --export and --into/],
  [['--name', 'east', '--into', 'a'], /give both --export and --into/],
  [['--name', 'east', '--only', 'from-rollcall'], /give both --export and --into/],
])('refuses %j', async (words, message) => {
  const { code, err } = await run(['mirror', 'kubernetes', ...words])

  expect(code).not.toBe(0)
  expect(err.join().replace(/^error: /i, '')).toMatch(message)
})
