import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { recorded, type Service, type Slice } from '@rollcall/mirror/testing'
import { linkSites } from '@rollcall/server/testing'
import { ApiServer, recordedStatus } from '../../testing/kubernetes/api-server.ts'
import { becomes, said, setUp, withoutHash } from '../../testing/kubernetes/mirror-set-up.ts'
import { run } from '../../testing/run.ts'

describe('into Rollcall', () => {
  test('a dry run names each pod of the annotated Services and namespaces, and writes nothing', async () => {
    const { api, once, instances } = await setUp()

    const { code, out, err } = await once('--dry-run')

    expect(out.map((line) => line.replace('Rollcall: add ', ''))).toEqual([
      'api api-6fb448c895-d7snz up',
      'api api-6fb448c895-gtpl7 up',
      'db db-0 up',
      'db db-1 starting',
      'db db-2 out_of_service',
      'dual dual-1 up',
      'gateway gateway-1 up',
      'legacy 198.51.100.200 up',
      'orders orders-other-port up',
      'orders orders-ready up',
      'orders orders-terminating out_of_service',
      'orders orders-unready starting',
      'search search-1 up',
    ])
    expect(err).toEqual([
      'Ignoring the annotations of the Service shop/mail. An ExternalName has no instances.',
    ])
    expect([code, api.writes, await instances('orders')]).toEqual([0, [], []])
  })

  test('a pod has the ports of its slice, its zone and the annotations, and explain names it', async () => {
    const { api, registry, start, instances } = await setUp()
    const annotations = { 'rollcall/name': 'shop.orders', 'rollcall/tags': 'a, b' }
    api.annotate('shop/orders', { ...annotations, 'rollcall/meta-team': 'pay' })

    start('--ttl', '47s')
    await becomes(() => instances('shop.orders')).toHaveLength(4)

    const [pod] = await instances('shop.orders')
    expect(pod).toMatchObject({
      addresses: ['http://198.51.100.2:8081', 'grpc://198.51.100.2:9090'],
      zone: 'zone-b',
      tags: ['a', 'b'],
      ttlMs: 47_000,
      metadata: { team: 'pay', 'port-grpc': '9090', 'kubernetes-service': 'shop/orders' },
    })
    const { text } = await registry.run(['explain', 'shop.orders', pod?.id ?? ''])
    expect(text).toContain('the pod "shop/orders-other-port" in the Kubernetes cluster "east".')
  })

  test('follows a rollout by its watch alone, and always has two pods that are up', async () => {
    const { api, start, states } = await setUp()
    start('--interval', '30s')
    await becomes(() => states('api', 'prod')).toHaveLength(2)

    for (const line of recorded('rollout-watch.jsonl').trim().split('\n').slice(0, -1)) {
      const { object } = JSON.parse(line) as { object: Slice }
      api.put('endpointslices', object)
      const due = object.endpoints?.map(({ targetRef, conditions: is }) => {
        const notUp = is?.terminating ? 'out_of_service' : 'starting'
        return `${targetRef?.name} ${is?.ready ? 'up' : notUp}`
      })
      await becomes(() => states('api', 'prod')).toEqual(due)
    }
    api.remove('services', 'pay/api')

    await becomes(() => states('api', 'prod')).toEqual([])
  })

  test('an annotation chooses the load balancer or the node ports, and a wrong one changes nothing', async () => {
    const { api, start, instances } = await setUp()
    const addresses = async (name: string) =>
      (await instances(name)).flatMap((one) => one.addresses)
    const mirror = start('--namespace', 'shop')
    await becomes(() => addresses('search')).toEqual(['http://198.51.100.6:8080'])
    expect(api.http.asked('GET', '/api/v1/nodes')).toEqual([])

    api.annotate('shop/search', { 'rollcall/address': 'nodes' })
    await said(mirror, /shop\/search\. Set rollcall\/address to one of/)
    api.annotate('shop/gateway', { 'rollcall/address': 'load-balancer' })
    await becomes(() => addresses('gateway')).toEqual([
      'https://192.0.2.10:443',
      'https://lb.example.com:443',
    ])
    expect(await addresses('search')).toEqual(['http://198.51.100.6:8080'])
    api.annotate('shop/search', { 'rollcall/address': 'node-ports' })

    await becomes(() => addresses('search')).toEqual(['http://203.0.113.2:30080'])
    expect(await instances('api', 'prod')).toEqual([])
  })

  test('a Service with copies keeps its name against an older one, unless that asks for it', async () => {
    const { api, start, states } = await setUp()
    const mirror = start()
    await becomes(() => states('search')).toEqual(['search-1 up'])
    const service = api.find('services', 'shop/search') as Service
    const slice = api.find('endpointslices', 'shop/private-9wf87') as Slice
    const place = {
      name: 'search',
      namespace: 'default',
      creationTimestamp: '2020-01-01T00:00:00Z',
    }
    const labels = { 'kubernetes.io/service-name': 'search' }

    api.put('endpointslices', { ...slice, metadata: { ...place, labels } })
    api.put('services', { ...service, metadata: { ...service.metadata, ...place } })
    await said(mirror, /^Skipping the Service default\/search\. shop\/search has the same name/)
    expect(await states('search')).toEqual(['search-1 up'])
    api.annotate('default/search', { 'rollcall/name': 'search' })

    await becomes(() => states('search')).toEqual(['private-1 up', 'search-1 up'])
  })

  test('a name passes to another namespace only by an annotation, and not by a deletion', async () => {
    const { api, start, states } = await setUp()
    const mirror = start()
    await becomes(() => states('search')).toEqual(['search-1 up'])
    const service = api.find('services', 'shop/search') as Service
    const slice = api.find('endpointslices', 'shop/private-9wf87') as Slice
    const place = { name: 'search', namespace: 'default' }
    const labels = { 'kubernetes.io/service-name': 'search' }
    api.put('endpointslices', { ...slice, metadata: { ...place, labels } })
    api.put('services', { ...service, metadata: { ...service.metadata, ...place } })

    api.remove('services', 'shop/search')
    await said(mirror, /^Skipping the Service default\/search\. shop\/search had the same name/)
    await becomes(() => states('search')).toEqual([])
    api.put('services', service)
    await becomes(() => states('search')).toEqual(['search-1 up'])

    api.annotate('shop/search', { 'rollcall/name': 'old-search' })
    await becomes(() => states('search')).toEqual(['private-1 up'])
  })

  test('a pod that has registered itself has no copy', async () => {
    const { start, once, states, register } = await setUp()
    await register('db', 'own', 'postgres://198.51.100.7:5432')
    expect((await once('--dry-run', '--service', 'db')).out.join()).not.toContain('db-0')
    start()
    await becomes(() => states('search')).toEqual(['search-1 up'])

    await register('search', 'own', 'http://198.51.100.6:8080')

    await becomes(() => states('search')).toEqual(['own up'])
  })

  test("the copy of a pod displaces an agent's instance of it", async () => {
    const { client, start, states } = await setUp()
    const body = {
      addresses: ['tcp://198.51.100.6:8080'],
      tags: ['agent'],
      metadata: { bind: '::' },
    }
    await client.register({ service: 'search', id: 'worker:8080' }, body)
    start()
    await becomes(() => states('search')).toEqual(['search-1 up'])
  })

  test('a registration that is down or in another env hides no pod, but a drained one does', async () => {
    const { client, start, states } = await setUp()
    const addresses = ['http://198.51.100.6:8080']
    const own = { service: 'search', id: 'own' }
    await client.register({ ...own, env: 'lab' }, { addresses })
    await client.register(own, { addresses, status: 'down' })
    start()
    await becomes(() => states('search')).toEqual(['own down', 'search-1 up'])

    await client.patch(own, { statusOverride: 'out_of_service' })

    await becomes(() => states('search')).toEqual(['own out_of_service'])
  })

  test.each([
    ['shop/search', 'search', undefined, {}, { 'rollcall/mirror': 'ture' }],
    [
      'shop/search',
      'find',
      'lab',
      { 'rollcall/name': 'find', 'rollcall/env': 'lab' },
      { 'rollcall/env': 'l ab' },
    ],
    [
      'shop/search',
      'search',
      undefined,
      { 'rollcall/address': 'node-ports' },
      { 'rollcall/address': 'nodes' },
    ],
    [
      'shop/gateway',
      'gateway',
      undefined,
      { 'rollcall/address': 'load-balancer' },
      { 'rollcall/address': 'lb' },
    ],
    ['shop/orders', 'orders', undefined, { 'rollcall/port': 'grpc' }, { 'rollcall/port': 'gprc' }],
  ])(
    'the copies of %s follow their pods after a restart with a typo: %s %s %j %j',
    async (...row) => {
      const [origin, name, env, annotations, typo] = row
      const { api, start, instances } = await setUp()
      api.annotate(origin, annotations)
      const first = start('--service', name)
      await becomes(() => first.out.length).toBeGreaterThan(0)
      first.stop()
      await first.code
      const [before] = await instances(name, env)

      api.annotate(origin, typo)
      for (const slice of api.objects.endpointslices) {
        const conditions = { ready: false, serving: false }
        const endpoints = slice.endpoints?.map((one) => ({ ...one, conditions })) ?? null
        api.put('endpointslices', { ...slice, endpoints })
      }
      start('--service', name)

      await becomes(() => instances(name, env)).toContainEqual(
        expect.objectContaining({
          id: before?.id,
          addresses: before?.addresses,
          status: 'starting',
        }),
      )
    },
  )

  test('two mirrors with one name and different namespaces keep the copies of each other', async () => {
    const { api, start, states } = await setUp()
    api.annotate('shop/search', { 'rollcall/name': 'api', 'rollcall/env': 'prod' })
    const options = ['--keep', '0s', '--service', 'api', '--namespace']
    const other = api.objects.services.find(({ metadata }) => metadata.name === 'api')
    const earlier = start(...options, other?.metadata.namespace ?? '')
    await becomes(() => earlier.out).toHaveLength(2)
    const later = start(...options, 'shop')
    await becomes(() => states('api', 'prod')).toHaveLength(3)

    // The later mirror removes its own ended pod, and by then has judged the other copies too.
    const slice = api.find('endpointslices', 'shop/search-br5g9') as Slice
    api.put('endpointslices', { ...slice, endpoints: null })
    await becomes(() => later.out).toHaveLength(2)

    expect(await states('api', 'prod')).toHaveLength(2)
    expect(earlier.out).toHaveLength(2)
  })

  test('removes nothing after 410, 403 or a part of a list, and then catches up', async () => {
    const { api, start, states } = await setUp()
    const mirror = start('--keep', '0s', '--service', 'db,search')
    await becomes(() => mirror.out).toHaveLength(4)

    api.interfere = ({ query }) => (query['continue'] ? recordedStatus('403') : undefined)
    api.expire()
    await said(mirror, /^Cannot read Kubernetes; .* 403 \(services is forbidden: User/)
    const slice = api.find('endpointslices', 'shop/search-br5g9') as Slice
    api.put('endpointslices', { ...slice, endpoints: null })
    expect(mirror.out).toHaveLength(4)
    api.interfere = () => undefined

    await becomes(() => states('search')).toEqual([])
    expect(mirror.out.slice(4).map(withoutHash)).toEqual(['Rollcall: remove search search-1'])
  })

  test('keeps the copies of a Service that a new list lacks, but not those of its former pods', async () => {
    const { api, start, states } = await setUp()
    start()
    await becomes(() => Promise.all([states('db'), states('search')])).toMatchObject([
      { length: 3 },
      { length: 1 },
    ])

    api.objects.services = api.objects.services.filter(({ metadata }) => metadata.name !== 'db')
    api.interfere = () => ({ status: 503 })
    api.expire()
    const slice = api.find('endpointslices', 'shop/search-br5g9') as Slice
    api.put('endpointslices', { ...slice, endpoints: null })
    api.interfere = () => undefined

    await becomes(() => states('search')).toEqual([])
    expect(await states('db')).toHaveLength(3)
  })

  test('follows one namespace while another is refused, and needs no right for namespaces', async () => {
    const { api, start, states } = await setUp()
    const mirror = start('--namespace', 'shop,pay', '--keep', '0s')
    await becomes(() => states('api', 'prod')).toHaveLength(2)
    mirror.stop()
    api.interfere = ({ path }) => (/\/pay|\/shop$/.test(path) ? recordedStatus('403') : undefined)

    const next = start('--namespace', 'shop,pay', '--keep', '0s')
    await said(next, /^Skipping a namespace for now/)
    await becomes(() => states('search')).toHaveLength(1)
    api.annotate('shop/db', { 'rollcall/tags': 'seen' })
    await becomes(() => next.out.join()).toContain('update db')
    api.remove('services', 'shop/search')

    await becomes(() => states('search')).toEqual([])
    expect(await states('api', 'prod')).toHaveLength(2)
  })

  test('writes a copy again that Rollcall has lost, and reads the token for each request', async () => {
    const { api, client, start, instances } = await setUp()
    const folder = mkdtempSync(join(tmpdir(), 'rollcall-mirror-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    writeFileSync(join(folder, 'token'), 'first\n')
    const mirror = start('--credentials', join(folder, 'token'), '--service', 'db', '--ttl', '9s')
    await becomes(() => instances('db')).toHaveLength(3)
    const id = (await instances('db'))[0]?.id ?? ''

    writeFileSync(join(folder, 'token'), 'second\n')
    api.expire()
    await client.cancel({ service: 'db', id })

    await becomes(() => mirror.out.slice(3)).toEqual([`Rollcall: add db ${id} up`])
    await becomes(() => api.http.seen.at(-1)?.headers.authorization).toBe('Bearer second')
  })

  test('--remove takes away only the copies of its cluster', async () => {
    const { start, once, states } = await setUp()
    const mirrors = [start('--service', 'search'), start('--service', 'search', '--name', 'west')]
    await becomes(() => states('search')).toHaveLength(2)
    for (const mirror of mirrors) mirror.stop()
    await Promise.all(mirrors.map(({ code }) => code))

    const { code, out } = await once('--remove')

    expect({ code, out }).toEqual({ code: 0, out: ['Rollcall: remove search search-1'] })
    expect(await states('search')).toHaveLength(1)
  })

  test('leaves the copies that a mirror of the same cluster makes of other namespaces', async () => {
    const { start, once, states } = await setUp()
    start('--namespace', 'pay')
    start('--namespace', 'shop', '--keep', '0s')
    await becomes(() => states('api', 'prod')).toHaveLength(2)
    await becomes(() => states('search')).toHaveLength(1)

    const ofShop = await once('--namespace', 'shop', '--remove', '--dry-run')

    expect(ofShop.out).toContain('Rollcall: remove search search-1')
    expect(ofShop.out.filter((line) => line.includes('api'))).toEqual([])
  })

  test('leaves the copies that a mirror of the same cluster has made at another site', async () => {
    await using api = await ApiServer.open()
    await using sites = await linkSites(['here', 'there'])
    const metadata = { 'kubernetes-cluster': 'east', 'rollcall-mirror': 'from-east 0123456789ab' }
    sites.here.put('198.51.100.1', { metadata }, { id: 'here-mirror-0123456789ab' })
    sites.there.put('198.51.100.2', { metadata }, { id: 'there-mirror-0123456789ab' })
    const { url } = await sites.here.listen()
    const words = ['mirror', 'kubernetes', api.http.url, '--name', 'east', '--server', url]

    const { out } = await sites.here.withTurns(run([...words, '--remove', '--dry-run']))

    expect(out.map(withoutHash)).toEqual(['Rollcall: remove db here'])
  })
})
