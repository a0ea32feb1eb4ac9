/** `rollcall mirror kubernetes` copies the slices of a real controller into a real node. */

import { Resolver } from 'node:dns/promises'
import { systemClock } from '@rollcall/runtime'
import { freePort, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { callJson } from '../../support/http.ts'
import { registryAt, untilSays } from '../../support/mirror.ts'
import { runCli } from '../../support/run-cli.ts'
import { isServing, NODES } from './kubelet.ts'
import {
  MIRRORED,
  problemsOf,
  scenesOfFile,
  servicesIn,
  slicesIn,
  untilEqual,
  type Scene,
} from './mirror-scene.ts'

const setUp = scenesOfFile()

// First, since it reads what all tests leave in the cluster.
test('in the whole cluster, a namespace opts in, and a Service opts out', async () => {
  const annotations = { ...MIRRORED, 'rollcall/tags': 'k8s' }
  await using scene = await setUp('whole', { readsAll: true, annotations })
  await scene.plane.addNamespace('later')
  await scene.addApp('api', { annotations: {} })
  await scene.addApp('secret', { annotations: { 'rollcall/mirror': 'false' } })
  await scene.addApp('batch', { annotations: {}, namespace: 'later' })

  const mirror = scene.startMirror()

  await scene.untilListed('api', ['api-1 up'])
  await scene.untilCaughtUp()
  expect(await scene.instances('api')).toMatchObject([{ tags: ['k8s'] }])
  for (const name of ['secret', 'batch', 'kubernetes']) expect(await scene.listed(name)).toEqual([])
  await scene.api.patch('/api/v1/namespaces/later', { metadata: { annotations: MIRRORED } })
  await scene.untilListed('batch', ['batch-1 up'])
  await scene.api.patch('/api/v1/namespaces/whole', { metadata: { annotations: null } })
  await scene.untilListed('api', [])
  expect(problemsOf(mirror)).toEqual([])
})

test('clients of every protocol find the ready pod, and explain names it', async () => {
  // At 127.0.0.1, the UDP port is the lock of `freePort`.
  const dns = `127.0.0.2:${await freePort()}`
  await using scene = await setUp('clients', { nodeArgs: ['--dns', dns] })
  const { podIP: ip } = (await scene.addApp('orders')).status
  await scene.kubelet.add('clients', { name: 'orders-2', app: 'orders', isReady: false })
  const { url } = scene.node

  scene.startMirror()

  await scene.untilListed('orders', ['orders-1 up', 'orders-2 starting'])
  expect(await scene.instances('orders', '?status=up')).toMatchObject([
    { addresses: [`http://${ip}:8080`], metadata: { 'kubernetes-pod': 'clients/orders-1' } },
  ])
  expect(await callJson(`${url}/v1/health/service/orders?passing`)).toMatchObject([
    { Service: { Address: ip, Port: 8080 } },
  ])
  const inEureka = await registryAt('eureka', url).list('orders')
  expect(inEureka.filter(({ isUp }) => isUp)).toMatchObject([
    { id: expect.stringContaining('orders-1') as string, port: 8080 },
  ])
  expect(
    await callJson(`${url}/nacos/v1/ns/instance/list?serviceName=orders&healthyOnly=true`),
  ).toMatchObject({ hosts: [{ ip, port: 8080 }] })
  const resolver = new Resolver()
  resolver.setServers([dns])
  expect(await resolver.resolve4('orders.service.rollcall')).toEqual([ip])
  expect(await resolver.resolveSrv('orders.service.rollcall')).toMatchObject([{ port: 8080 }])
  expect((await runCli(['explain', 'orders', '--server', url])).stdout).toContain('orders-1')
})

test('annotations set the name, env, tags, metadata and first port', async () => {
  await using scene = await setUp('annotated', { annotations: { 'rollcall/env': 'staging' } })
  const annotations = {
    ...MIRRORED,
    'rollcall/name': 'shop/orders',
    'rollcall/tags': 'blue, v2',
    'rollcall/meta-team': 'shop',
    'rollcall/port': 'rpc',
  }
  const ports = [
    { name: 'http', port: 80, targetPort: 'web' },
    { name: 'rpc', port: 9090, appProtocol: 'grpc' },
  ]
  await scene.addService('orders', { annotations, spec: { ports } })
  // The controller writes a slice for each number of the port `web`.
  const [a, b] = [
    await scene.kubelet.add('annotated', {
      name: 'a',
      app: 'orders',
      ports: { web: 8080 },
      node: 'node-a',
    }),
    await scene.kubelet.add('annotated', {
      name: 'b',
      app: 'orders',
      ports: { web: 8081 },
      node: 'node-b',
    }),
  ].map(({ status }) => status.podIP)

  scene.startMirror()

  await scene.untilListed('shop/orders', ['a up', 'b up'], '?env=staging')
  const shared = { tags: ['blue', 'v2'], metadata: { team: 'shop' } }
  expect(await scene.instances('shop/orders', '?env=staging')).toMatchObject([
    { ...shared, zone: 'zone-a', addresses: [`grpc://${a}:9090`, `http://${a}:8080`] },
    { ...shared, zone: 'zone-b', addresses: [`grpc://${b}:9090`, `http://${b}:8081`] },
  ])
  const moved = { 'rollcall/name': null, 'rollcall/env': 'prod' }
  await scene.api.patch(`${servicesIn('annotated')}/orders`, { metadata: { annotations: moved } })
  await scene.untilListed('orders', ['a up', 'b up'], '?env=prod')
  await scene.untilListed('shop/orders', [], '?env=staging')
})

test.each([false, true])(
  'with publishNotReadyAddresses %s, each event of a pod reaches its copy without waiting for the interval',
  async (publishNotReadyAddresses) => {
    await using scene = await setUp(`conditions-${publishNotReadyAddresses}`)
    const pod = await scene.addApp('db', { spec: { publishNotReadyAddresses } })
    scene.startMirror('--interval', '30s')
    await scene.untilListed('db', ['db-1 up'])

    const sinceMs = systemClock.monotonicMs()
    await scene.kubelet.setReady(pod, false)
    await scene.untilListed('db', ['db-1 starting'])
    await scene.kubelet.setReady(pod, true)
    await scene.untilListed('db', ['db-1 up'])
    await scene.kubelet.terminate(pod)
    await scene.untilListed('db', ['db-1 out_of_service'])
    await scene.kubelet.finish(pod)
    await scene.untilListed('db', [])
    // A mirror that polls would have needed four intervals.
    expect(systemClock.monotonicMs() - sinceMs).toBeLessThan(90_000)
  },
)

test('a pod with two address families is one instance, and a slice may precede its Service', async () => {
  await using scene = await setUp('kinds')
  const pod = await scene.addApp('dual', { spec: { ipFamilyPolicy: 'RequireDualStack' } })
  await scene.addService('mail', {
    spec: { type: 'ExternalName', externalName: 'mail.example.com' },
  })
  await scene.addService('empty')
  await scene.api.call(slicesIn('kinds'), {
    metadata: { name: 'legacy-1', labels: { 'kubernetes.io/service-name': 'legacy' } },
    addressType: 'IPv4',
    ports: [{ name: 'http', port: 8080 }],
    endpoints: [{ addresses: ['192.0.2.1'] }],
  })
  scene.startMirror()
  await scene.untilCaughtUp()

  await scene.addService('legacy', { spec: { selector: undefined } })

  await untilEqual('legacy', () => addressesOf(scene, 'legacy'), ['up http://192.0.2.1:8080'])
  const ip = pod.status.podIP ?? ''
  const both = `up http://${ip}:8080 http://[2001:db8::${ip.split('.')[3]}]:8080`
  await untilEqual('dual', () => addressesOf(scene, 'dual'), [both])
  expect(await scene.listed('empty')).toEqual([])
})

test('an annotation chooses the load balancer or the node ports', async () => {
  await using scene = await setUp('reach', { nodePorts: true })
  const by = (address: string) => ({ ...MIRRORED, 'rollcall/address': address })
  const ports = [{ name: 'http', port: 80, targetPort: 8080, nodePort: 30_080 }]
  const gateway = await scene.addApp('gateway', {
    annotations: by('load-balancer'),
    spec: { type: 'LoadBalancer' },
  })
  await scene.addService('search', {
    annotations: by('node-ports'),
    spec: { type: 'NodePort', ports },
  })
  for (const { name } of NODES)
    await scene.kubelet.add('reach', { name, app: 'search', node: name })

  scene.startMirror()

  const atNodes = NODES.map(({ address }) => `up http://${address}:30080`)
  await untilEqual('search', () => addressesOf(scene, 'search'), atNodes)
  expect(await scene.listed('gateway')).toEqual([])
  const ingress = [{ ip: '192.0.2.10' }]
  await scene.api.patch(`${servicesIn('reach')}/gateway/status`, {
    status: { loadBalancer: { ingress } },
  })
  await untilEqual('gateway', () => addressesOf(scene, 'gateway'), ['up http://192.0.2.10:80'])
  await scene.kubelet.setReady(gateway, false)
  await untilEqual('what is up', () => scene.instances('gateway', '?status=up'), [])
})

test('of two Services with one name, the older keeps it until an annotation merges them', async () => {
  await using scene = await setUp('twins')
  await scene.addApp('api')
  // Kubernetes notes the time of a creation in seconds.
  const secondOf = () => Math.floor(systemClock.wallMs() / 1_000)
  const first = secondOf()
  await until('the next second', () => secondOf() > first || undefined)
  await scene.addService('api', { namespace: scene.into })
  await scene.kubelet.add(scene.into, { name: 'twin', app: 'api' })

  const mirror = scene.startMirror()

  await untilSays(mirror, `${scene.into}/api`)
  await scene.untilCaughtUp()
  expect(await scene.listed('api')).toEqual(['api-1 up'])
  expect(problemsOf(mirror)).toHaveLength(1)
  const annotations = { 'rollcall/name': 'api' }
  await scene.api.patch(`${servicesIn(scene.into)}/api`, { metadata: { annotations } })
  await scene.untilListed('api', ['api-1 up', 'twin up'])
})

test('a wrong annotation is reported once, and harms no other Service', async () => {
  await using scene = await setUp('wrong')
  const wrong = { name: 'no name!', env: 'no env!', address: 'elsewhere' }
  for (const [key, value] of Object.entries(wrong)) {
    await scene.addApp(`bad-${key}`, { annotations: { ...MIRRORED, [`rollcall/${key}`]: value } })
  }

  const mirror = scene.startMirror()

  for (const key of Object.keys(wrong)) await untilSays(mirror, `bad-${key}`)
  await scene.untilCaughtUp()
  await scene.untilCaughtUp()
  expect(problemsOf(mirror)).toHaveLength(3)
})

test('through the rollout of a Deployment, exactly the serving pods are up', async () => {
  await using scene = await setUp('rollout')
  const deployments = '/apis/apps/v1/namespaces/rollout/deployments'
  const templateOf = (image: string) => ({
    metadata: { labels: { app: 'api' } },
    spec: { containers: [{ name: 'app', image }] },
  })
  const serving = async () =>
    (await scene.kubelet.pods('rollout'))
      .filter(isServing)
      .map(({ metadata }) => `${metadata.name} up`)
  /** Compares after each step of the kubelet, until three pods serve and none of the `old` is left. */
  const rollOut = async (old: readonly string[]) => {
    for (;;) {
      await scene.kubelet.step('rollout')
      const lines = await until('the serving pods are up', async () => {
        const expected = await serving()
        expect(await scene.listed('api', '?status=up')).toEqual(expected.sort())
        return expected
      })
      if (old.length > 0) expect(lines.length).toBeGreaterThanOrEqual(3)
      const isDone = lines.length === 3 && !lines.some((line) => old.includes(line))
      if (isDone && (await scene.kubelet.pods('rollout')).length === 3) return lines
    }
  }
  await scene.addService('api')
  const mirror = scene.startMirror()
  await scene.api.call(deployments, {
    metadata: { name: 'api' },
    spec: { replicas: 3, selector: { matchLabels: { app: 'api' } }, template: templateOf('app:1') },
  })
  const old = await rollOut([])

  await scene.api.patch(`${deployments}/api`, { spec: { template: templateOf('app:2') } })

  await scene.untilListed('api', await rollOut(old))
  await scene.api.remove(`${servicesIn('rollout')}/api`)
  await scene.untilListed('api', [])
  expect(problemsOf(mirror)).toEqual([])
})

async function addressesOf(scene: Scene, service: string): Promise<string[]> {
  const instances = await scene.instances(service)
  return instances.map(({ status, addresses }) => [status, ...addresses].join(' ')).sort()
}
