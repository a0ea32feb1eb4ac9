/** `rollcall mirror kubernetes --export` writes Services and slices, which a real API server validates. */

import { expect, test } from 'vitest'
import { untilSays } from '../../support/mirror.ts'
import {
  MIRRORED,
  problemsOf,
  scenesOfFile,
  servicesIn,
  slicesIn,
  untilEqual,
  type Service,
} from './mirror-scene.ts'

const setUp = scenesOfFile()

test('a Service without a selector follows its instances, and keeps its address when all have left', async () => {
  await using scene = await setUp('follow')
  await scene.register('billing', 'a', 'http://192.0.2.1:8080')
  await scene.register('pay-api', 'a', 'http://192.0.2.2:8080')
  await scene.register('private', 'a', 'http://192.0.2.3:8080')
  const path = `${servicesIn(scene.into)}/billing`

  const mirror = scene.startMirror(...scene.exporting('billing,pay-*'))

  await scene.untilExported('billing', ['192.0.2.1 8080'])
  await scene.untilExported('pay-api', ['192.0.2.2 8080'])
  const { metadata, spec } = await scene.api.call<Service>(path)
  expect(metadata.labels).toMatchObject({ 'rollcall/owner': 'prod' })
  expect(spec.selector).toBeUndefined()
  const labels = { 'endpointslice.kubernetes.io/managed-by': 'rollcall-mirror' }
  expect(await scene.slicesOf('billing')).toMatchObject([
    { metadata: { labels, ownerReferences: [{ uid: metadata.uid }] } },
  ])

  await scene.register('billing', 'b', 'http://192.0.2.4:9090')
  await scene.untilExported('billing', ['192.0.2.1 8080', '192.0.2.4 9090'])
  // kube-proxy joins the ports of a Service and of its slices by their names.
  const names = (await scene.api.call<Service>(path)).spec.ports?.map(({ name = '' }) => name)
  for (const { ports } of await scene.slicesOf('billing'))
    expect(ports?.map(({ name }) => name)).toEqual(names)
  await scene.register('billing', 'b', { addresses: ['http://192.0.2.4:9090'], status: 'down' })
  await scene.untilExported('billing', ['192.0.2.1 8080'])
  await scene.cancel('billing', 'a')
  await scene.cancel('billing', 'b')
  await scene.untilExported('billing', [])
  await scene.untilCaughtUp()

  expect((await scene.api.call<Service>(path)).spec.clusterIP).toBe(spec.clusterIP)
  expect(await scene.api.list(servicesIn(scene.into))).toHaveLength(2)
  expect(problemsOf(mirror)).toEqual([])
})

test('a name or address that Kubernetes cannot hold is reported once, and harms no other', async () => {
  await using scene = await setUp('unfit')
  const unfit = {
    loopback: 'http://127.0.0.1:8080',
    'link-local': 'http://[fe80::1]:8080',
    named: 'http://billing.example.com:8080',
  }
  for (const [id, address] of Object.entries(unfit)) await scene.register('billing', id, address)
  await scene.register('billing', 'good', 'http://192.0.2.1:8080')
  await scene.register('billing', 'long', 'http://[2001:DB8:0:0:0:0:0:1]:8080')
  await scene.register('1st', 'a', 'http://192.0.2.2:8080')
  await scene.register('x'.repeat(64), 'a', 'http://192.0.2.3:8080')

  const mirror = scene.startMirror(...scene.exporting('*'))

  await scene.untilExported('billing', ['192.0.2.1 8080', '2001:db8::1 8080'])
  const words = [...Object.keys(unfit), '1st', 'x'.repeat(64)]
  for (const word of words) await untilSays(mirror, word)
  await scene.register('billing', 'later', 'http://192.0.2.4:8080')
  await scene.untilExported('billing', ['192.0.2.1 8080', '192.0.2.4 8080', '2001:db8::1 8080'])
  expect(problemsOf(mirror)).toHaveLength(words.length)
})

test('a service with more instances than one slice holds arrives whole', async () => {
  await using scene = await setUp('large')
  const ips = Array.from({ length: 1_100 }, (_, at) => `2001:db8::1:${at + 1}`)
  for (const [at, ip] of ips.entries()) await scene.register('many', `i${at}`, `http://[${ip}]:80`)

  const mirror = scene.startMirror(...scene.exporting('many'))

  await scene.untilExported('many', ips.map((ip) => `${ip} 80`).sort())
  expect(problemsOf(mirror)).toEqual([])
})

test('the Service of a stranger stays untouched, also by --remove', async () => {
  await using scene = await setUp('stranger')
  await scene.addService('billing', {
    namespace: scene.into,
    annotations: {},
    spec: { selector: undefined },
  })
  await scene.api.call(slicesIn(scene.into), {
    metadata: { name: 'billing-1', labels: { 'kubernetes.io/service-name': 'billing' } },
    addressType: 'IPv4',
    ports: [{ name: 'http', port: 8080 }],
    endpoints: [{ addresses: ['192.0.2.9'] }],
  })
  const before = await scene.objects()
  await scene.register('billing', 'a', 'http://192.0.2.1:9090')
  await scene.register('pay', 'a', 'http://192.0.2.2:9090')

  const mirror = scene.startMirror(...scene.exporting('*'))

  await scene.untilExported('pay', ['192.0.2.2 9090'])
  await untilSays(mirror, 'billing')
  await scene.untilCaughtUp()
  expect(problemsOf(mirror)).toHaveLength(1)
  await mirror.stop()
  expect(await scene.runMirror(...scene.exporting('*'), '--remove')).toMatchObject({ code: 0 })
  await untilEqual('the namespace', () => scene.objects(), before)
})

test('no copy comes back, although both sides copy everything', async () => {
  await using scene = await setUp('loop')
  await scene.api.patch(`/api/v1/namespaces/${scene.into}`, { metadata: { annotations: MIRRORED } })
  await scene.addApp('orders')
  await scene.register('orders', 'machine', 'http://192.0.2.1:8080')

  scene.startMirror(...scene.exporting('*'))

  await scene.untilListed('orders', ['machine up', 'orders-1 up'])
  await scene.untilExported('orders', ['192.0.2.1 8080'])
  await scene.untilCaughtUp()
  await scene.register('last', 'a', 'http://192.0.2.2:8080')
  await scene.untilExported('last', ['192.0.2.2 8080'])
  await scene.untilCaughtUp()
  expect(await scene.listed('orders')).toEqual(['machine up', 'orders-1 up'])
  expect(await scene.exported('orders')).toEqual(['192.0.2.1 8080'])
  expect(await scene.api.list(servicesIn(scene.into))).toHaveLength(2)
})

test('a Service or slice that a user has deleted returns', async () => {
  await using scene = await setUp('repair')
  await scene.register('billing', 'a', 'http://192.0.2.1:8080')
  scene.startMirror(...scene.exporting('billing'))
  await scene.untilExported('billing', ['192.0.2.1 8080'])

  // If the mirror has never listed a copy, it waits 75 s for a list that may lag.
  await scene.untilCaughtUp()
  await scene.api.remove(slicesIn(scene.into))
  await scene.untilExported('billing', ['192.0.2.1 8080'])

  const path = `${servicesIn(scene.into)}/billing`
  await scene.untilCaughtUp()
  await scene.api.remove(path)
  const isOwned = async () => {
    const { uid } = (await scene.api.call<Service>(path)).metadata
    const slices = await scene.slicesOf('billing')
    return slices.map(({ metadata }) => metadata.ownerReferences?.[0]?.uid === uid)
  }
  await untilEqual('the slices of the new Service', isOwned, [true])
  expect(await scene.exported('billing')).toEqual(['192.0.2.1 8080'])
})

test('--dry-run writes nothing, and --remove leaves only the originals', async () => {
  await using scene = await setUp('once')
  await scene.addApp('orders')
  await scene.register('billing', 'a', 'http://192.0.2.1:8080')
  await scene.register('emptied', 'a', 'http://192.0.2.2:8080')
  const options = scene.exporting('*')
  const dryRun = async (...more: readonly string[]) => {
    const { code, stdout } = await scene.runMirror(...options, '--dry-run', ...more)
    expect(code).toBe(0)
    return stdout
      .split('\n')
      .map((line) => line.replace(` (${scene.into})`, '').split(' ').slice(0, 3).join(' '))
      .sort()
  }

  const adds = ['Kubernetes: add billing', 'Kubernetes: add emptied', 'Rollcall: add orders']
  await untilEqual('the plan', dryRun, adds)
  expect([await scene.objects(), await scene.listed('orders')]).toEqual([[], []])

  const mirror = scene.startMirror(...options)
  await scene.untilListed('orders', ['orders-1 up'])
  await scene.untilExported('billing', ['192.0.2.1 8080'])
  await scene.untilExported('emptied', ['192.0.2.2 8080'])
  await scene.cancel('emptied', 'a')
  await scene.untilExported('emptied', [])
  expect(await mirror.stop()).toMatchObject({ code: 0 })
  const before = await scene.objects()
  const removals = ['Kubernetes: remove billing', 'Rollcall: remove orders']
  expect(await dryRun('--remove')).toEqual(expect.arrayContaining(removals))
  expect([await scene.objects(), await scene.listed('orders')]).toEqual([before, ['orders-1 up']])

  expect(await scene.runMirror(...options, '--remove')).toMatchObject({ code: 0 })
  await untilEqual('the namespace', () => scene.objects(), [])
  expect([await scene.listed('orders'), await scene.listed('billing')]).toEqual([[], ['a up']])
})
