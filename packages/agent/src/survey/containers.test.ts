import { expect, test } from 'vitest'
import { ProcTree } from '../testing/proc-tree.ts'
import { containerOf } from './containers.ts'
import { procReader } from './proc-reader.ts'
import { ProcessReader } from './process-facts.ts'

const ID = 'ab'.repeat(32)
const PROXY = { comm: 'docker-proxy', cmdline: ['docker-proxy', '-container-ip', '172.17.0.2'] }

function record(name: string, isRunning = true): string {
  const Networks = { bridge: { IPAddress: '172.17.0.2' } }
  return JSON.stringify({
    Name: name,
    State: { Running: isRunning },
    NetworkSettings: { Networks },
  })
}

function setUp(tree: ProcTree) {
  const proc = procReader(tree.root)
  const reader = new ProcessReader({ proc, state: proc, withArguments: false })
  return () => reader.read(7, new Map())
}

test.each([
  [`lib/docker/containers/${ID}/config.v2.json`, record('/orders'), 'orders'],
  [`lib/docker/containers/${ID}/config.v2.json`, '{"Name": ', undefined],
  [`log/containers/pod-1_shop_orders-${ID}.log`, '', 'orders'],
  [
    'lib/containers/storage/overlay-containers/containers.json',
    JSON.stringify([{ id: 'other' }, { id: ID, names: ['orders'] }]),
    'orders',
  ],
])('reads the name of a container from %s', (path, text, name) => {
  using tree = new ProcTree()
  tree.write(path, text)
  expect(containerOf(procReader(tree.root), ID)).toEqual({ id: ID, name })
})

test('names an unnamed script after its container', () => {
  using tree = new ProcTree()
  tree.run(7, { comm: 'java', cmdline: ['java', '-jar', '/app/app.jar'] })
  tree.write('7/cgroup', `0::/system.slice/docker-${ID}.scope\n`)
  tree.write(`lib/docker/containers/${ID}/config.v2.json`, record('/orders'))

  expect(setUp(tree)()).toMatchObject({ application: 'orders', container: { id: ID } })
})

test('gives a published port its container, which Docker may record a little later', () => {
  using tree = new ProcTree()
  tree.run(7, PROXY)
  tree.write('lib/docker/containers/00/config.v2.json', record('/stopped', false))
  const read = setUp(tree)
  expect(read()).toBeUndefined()

  tree.write(`lib/docker/containers/${ID}/config.v2.json`, record('/shop-orders-1'))
  const container = { id: ID, name: 'shop-orders-1' }
  expect(read()).toMatchObject({ name: 'docker-proxy', application: 'shop-orders', container })
})

test('keeps the name of the proxy if its container cannot be found', () => {
  using tree = new ProcTree()
  tree.run(7, PROXY)
  const read = setUp(tree)
  read()
  expect(read()?.application).toBe('docker-proxy')
})
