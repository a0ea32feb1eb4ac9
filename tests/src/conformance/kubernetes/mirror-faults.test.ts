/** `rollcall mirror kubernetes` removes nothing because a side is away, restarts or refuses it. */

import { writeFile } from 'node:fs/promises'
import { expect, test } from 'vitest'
import { untilSays } from '../../support/mirror.ts'
import { problemsOf, removalsOf, scenesOfFile, type Scene } from './mirror-scene.ts'

const setUp = scenesOfFile()

/** Without the time of grace, a mirror that misreads a fault removes a copy at once. */
const IMPATIENT = ['--keep', '0s']

/** Starts a mirror, and waits until it has made one copy on each side. */
async function mirrorBoth(scene: Scene, ...options: readonly string[]) {
  const pod = await scene.addApp('orders')
  await scene.register('billing', 'a', 'http://192.0.2.1:8080')
  const start = () => scene.startMirror(...scene.exporting('billing,probe-*'), ...options)
  const mirror = start()
  await scene.untilListed('orders', ['orders-1 up'])
  await scene.untilExported('billing', ['192.0.2.1 8080'])
  const before = await scene.slicesOf('billing')
  let probes = 0
  /** Waits until new originals are copied both ways. The first copies must be as they were. */
  const expectUnharmed = async () => {
    await scene.untilCaughtUp()
    await scene.register(`probe-${++probes}`, 'a', 'http://192.0.2.2:8080')
    await scene.untilExported(`probe-${probes}`, ['192.0.2.2 8080'])
    expect(await scene.listed('orders')).toEqual(['orders-1 up'])
    expect(await scene.slicesOf('billing')).toEqual(before)
  }
  return { pod, mirror, start, expectUnharmed }
}

test('the API server restarts, and a second mirror starts while it is away', async () => {
  await using scene = await setUp('api-restart')
  const { mirror, start, expectUnharmed } = await mirrorBoth(scene, ...IMPATIENT)

  await scene.api.kill9()
  const second = start()
  for (const one of [mirror, second]) await untilSays(one, 'Cannot read Kubernetes')
  await scene.api.start()

  for (const one of [mirror, second]) await untilSays(one, 'Kubernetes can be read again')
  await expectUnharmed()
  expect(removalsOf(mirror, second)).toEqual([])
})

test('a mirror whose watches are too old lists again, and removes only the pod that has ended', async () => {
  await using scene = await setUp('too-old')
  const { mirror, expectUnharmed } = await mirrorBoth(scene)
  const ended = await scene.addApp('batch')
  await scene.untilListed('batch', ['batch-1 up'])

  // The first restart ends its watches. After the second, the server lacks the events in between.
  mirror.signal('SIGSTOP')
  await scene.api.kill9()
  await scene.api.start()
  await scene.kubelet.finish(ended)
  await scene.api.kill9()
  await scene.api.start()
  mirror.signal('SIGCONT')

  await scene.untilListed('batch', [])
  await expectUnharmed()
  expect(removalsOf(mirror)).toEqual([expect.stringContaining('batch-1')])
})

test('the next mirror takes the copies over without a write', async () => {
  await using scene = await setUp('mirror-restart')
  const { mirror, start, expectUnharmed } = await mirrorBoth(scene, ...IMPATIENT)

  await mirror.kill9()
  const next = start()

  await expectUnharmed()
  expect(next.stdout.filter((line) => /orders|billing/.test(line))).toEqual([])
})

test('a pod that ends while no mirror runs leaves when the next one starts', async () => {
  await using scene = await setUp('missed')
  const { pod, mirror, start } = await mirrorBoth(scene)

  await mirror.stop()
  await scene.kubelet.finish(pod)
  start()

  await scene.untilListed('orders', [])
})

test('the node restarts with its data', async () => {
  await using scene = await setUp('node-restart')
  const { mirror, expectUnharmed } = await mirrorBoth(scene, ...IMPATIENT)

  await scene.node.stop()
  await untilSays(mirror, 'Cannot read Rollcall')
  await scene.startNode(scene.node.data)

  await expectUnharmed()
  expect(removalsOf(mirror)).toEqual([])
})

test('a node that has lost its data gets the pods again, and empties no Service', async () => {
  await using scene = await setUp('node-loss')
  const { mirror, expectUnharmed } = await mirrorBoth(scene)

  // The restart falls between two readings, so the mirror sees no failure.
  mirror.signal('SIGSTOP')
  await scene.node.kill9()
  await scene.startNode()
  mirror.signal('SIGCONT')

  await scene.untilListed('orders', ['orders-1 up'])
  await expectUnharmed()
  expect(removalsOf(mirror)).toEqual([])
})

test('without its Role, the mirror names the refusal, and keeps renewing the copies', async () => {
  await using scene = await setUp('forbidden')
  const { mirror, start, expectUnharmed } = await mirrorBoth(scene, ...IMPATIENT, '--ttl', '9s')

  await scene.revoke()
  // Kubernetes checks the rights of a watch only at its start.
  await scene.api.kill9()
  await scene.api.start()
  const second = start()
  await untilSays(second, 'forbidden:')
  await scene.register('clock', 'a', { addresses: [], ttlMs: 12_000 })
  await scene.untilListed('clock', [])
  expect(await scene.listed('orders')).toEqual(['orders-1 up'])
  await scene.grant()

  await expectUnharmed()
  expect(removalsOf(mirror, second)).toEqual([])
})

test('the mirror reads its token again when the file changes', async () => {
  await using scene = await setUp('rotation')
  await scene.addApp('orders')
  await writeFile(scene.tokenFile, 'expired')
  const mirror = scene.startMirror()
  await untilSays(mirror, 'Cannot read Kubernetes')

  await scene.revoke()
  await scene.grant()

  await scene.untilListed('orders', ['orders-1 up'])
})

test('two replicas agree, and either one is enough', async () => {
  await using scene = await setUp('replicas')
  const { mirror, start, expectUnharmed } = await mirrorBoth(scene, ...IMPATIENT)
  const second = start()
  await untilSays(second, 'Mirroring')

  const ips = Array.from({ length: 10 }, (_, at) => `192.0.2.${at + 10}`)
  for (const ip of ips) {
    await scene.register('probe-many', ip, `http://${ip}:8080`)
    await scene.kubelet.finish(await scene.addApp(`short-${ip.slice(-2)}`))
  }

  await scene.untilExported(
    'probe-many',
    ips.map((ip) => `${ip} 8080`),
  )
  for (const ip of ips) await scene.untilListed(`short-${ip.slice(-2)}`, [])
  await expectUnharmed()
  const settled = await scene.slicesOf('probe-many')
  await expectUnharmed()
  await mirror.kill9()
  await expectUnharmed()
  expect(await scene.slicesOf('probe-many')).toEqual(settled)
  expect(removalsOf(mirror, second).filter((line) => !line.includes('short-'))).toEqual([])
  expect([mirror, second].flatMap(problemsOf)).toEqual([])
})

test('clusters with different names share a service, and each removes only its own copies', async () => {
  await using east = await setUp('east')
  await using west = await setUp('west')
  const { mirror, expectUnharmed } = await mirrorBoth(east, ...IMPATIENT)
  const { podIP } = (await west.addApp('orders')).status
  const asWest = ['--name', 'west', '--server', east.node.url, ...west.exporting('billing')]

  const other = west.startMirror(...asWest, ...IMPATIENT)

  await east.untilListed('orders', ['orders-1 up', 'orders-1 up'])
  await west.untilExported('billing', ['192.0.2.1 8080'])
  await east.untilCaughtUp()
  await other.stop()
  expect(removalsOf(mirror, other)).toEqual([])
  expect(await west.runMirror(...asWest, '--remove')).toMatchObject({ code: 0 })
  await expectUnharmed()
  expect(JSON.stringify(await east.instances('orders'))).not.toContain(`${podIP}:`)
})

test('the copies in Rollcall lapse without a mirror, and those in Kubernetes stay', async () => {
  await using scene = await setUp('lapse')
  const { mirror } = await mirrorBoth(scene, '--ttl', '9s')

  await mirror.kill9()

  await scene.untilListed('orders', [])
  expect(await scene.exported('billing')).toEqual(['192.0.2.1 8080'])
})
