import { Socket } from 'node:dgram'
import { createRequire } from 'node:module'
import { until } from '@rollcall/runtime/testing'
import { as, setUpApp } from '@rollcall/server/testing'
import { expect, onTestFinished, test, vi } from 'vitest'

interface Host {
  readonly ip: string
  readonly port: number
}

/** The part of the package `nacos` that the test uses. Its own types lack `close`. */
interface Client {
  ready(): Promise<void>
  close(): Promise<void>
  getServerStatus(): Promise<string>
  registerInstance(service: string, instance: object, group?: string): Promise<void>
  deregisterInstance(service: string, instance: object, group?: string): Promise<void>
  getAllInstances(service: string, group: string, clusters: string, follows: false): Promise<Host[]>
  subscribe(service: string, listener: (hosts: Host[]) => void): void
}

const { NacosNamingClient } = createRequire(import.meta.url)('nacos') as {
  NacosNamingClient: new (options: object) => Client
}
const ignore = (): void => {}

/** The client waits for pushes on all addresses, and has no option for that. */
function bindToLoopback(): void {
  const bind = Reflect.get(Socket.prototype, 'bind') as (options: object) => Socket
  const spy = vi.spyOn(Socket.prototype, 'bind').mockImplementation(function (this: Socket) {
    return bind.call(this, { port: 0, address: '127.0.0.1', exclusive: true })
  })
  onTestFinished(() => spy.mockRestore())
}

test('the npm client of Nacos registers with a password, and follows a native service', async () => {
  bindToLoopback()
  await using t = await setUpApp({ fronts: ['nacos'], token: 'root' })
  const { port } = await t.listen()
  const client = new NacosNamingClient({
    logger: { warn: ignore, info: ignore, debug: ignore, error: ignore },
    serverList: `127.0.0.1:${port}`,
    username: 'anybody',
    password: 'root',
  })
  const natively = async () => (await t.api('GET /services/orders', as('root'))).body['instances']
  await client.ready()
  try {
    expect(await client.getServerStatus()).toBe('UP')
    const instance = { ip: '10.0.0.1', port: 8080, weight: 0.5, metadata: { city: '杭州' } }
    await client.registerInstance('orders', instance)
    expect(await natively()).toMatchObject([{ addresses: ['http://10.0.0.1:8080'] }])
    expect(await client.getAllInstances('orders', 'DEFAULT_GROUP', '', false)).toMatchObject([
      instance,
    ])

    let ports: number[] = []
    t.register({ service: 'pay', id: 'a' }, { addresses: ['http://10.0.0.2:81'] })
    client.subscribe('pay', (hosts) => (ports = hosts.map((host) => host.port)))
    await until('the client has the list', () => ports[0])
    t.register({ service: 'pay', id: 'b' }, { addresses: ['http://10.0.0.3:82'] })
    await until('the client has the change', () => ports[1])
    expect(ports).toEqual([81, 82])

    await client.deregisterInstance('orders', instance)
    expect(await natively()).toEqual([])
  } finally {
    await client.close()
  }
})
