/**
 * Clients of Eureka and Consul that work with any server, and a move from one server to another.
 *
 * @module
 */

import { until, type Child } from '@rollcall/runtime/testing'
import { expect } from 'vitest'
import { runCli, startCli } from './run-cli.ts'

export type System = 'eureka' | 'consul'

interface App {
  readonly service: string
  readonly id: string
  readonly port: number
  /** Only for Consul. */
  readonly address?: string
  /** Only for Eureka. */
  readonly status?: string
  readonly metadata?: Readonly<Record<string, string>>
}

interface Listed {
  readonly id: string
  readonly port: number
  readonly isUp: boolean
  /** Eureka's `vipAddress`, or Consul's first tag. */
  readonly label: string | undefined
}

export interface Registry {
  readonly url: string
  register(app: App): Promise<unknown>
  drain(app: App, isDrained: boolean): Promise<unknown>
  cancel(app: App): Promise<unknown>
  list(service: string): Promise<readonly Listed[]>
}

interface EurekaInstance {
  instanceId: string
  status: string
  vipAddress: string
  port: { $: number }
}

interface ConsulEntry {
  Service: { ID: string; Port: number; Tags: string[] }
  Checks: { Status: string }[]
}

export function registryAt(system: System, url: string, token?: string): Registry {
  const headers = {
    accept: 'application/json',
    'content-type': 'application/json',
    ...(token !== undefined && { authorization: `Bearer ${token}` }),
  }
  const send: Send = async (method, path, body) => {
    const answer = await fetch(url + path, {
      method,
      headers,
      ...(body && { body: JSON.stringify(body) }),
    })
    const text = await answer.text()
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`)
    return text
  }
  return { url, ...(system === 'eureka' ? eureka(send) : consul(send)) }
}

type Send = (method: string, path: string, body?: object) => Promise<string>

function eureka(send: Send): Omit<Registry, 'url'> {
  const pathOf = ({ service, id }: App) => `/eureka/apps/${service.toUpperCase()}/${id}`
  const type = 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo'
  return {
    register: ({ service, id, port, metadata, status = 'UP' }) =>
      send('POST', `/eureka/apps/${service.toUpperCase()}`, {
        instance: {
          instanceId: id,
          app: service.toUpperCase(),
          hostName: '127.0.0.1',
          ipAddr: '127.0.0.1',
          status,
          port: { $: port, '@enabled': 'true' },
          vipAddress: 'blue',
          dataCenterInfo: { '@class': type, name: 'MyOwn' },
          leaseInfo: { durationInSecs: 3_600 },
          metadata,
        },
      }),
    drain: (app, isDrained) =>
      isDrained
        ? send('PUT', `${pathOf(app)}/status?value=OUT_OF_SERVICE`)
        : send('DELETE', `${pathOf(app)}/status?value=UP`),
    cancel: (app) => send('DELETE', pathOf(app)),
    async list(service) {
      const { applications } = JSON.parse(await send('GET', '/eureka/apps')) as {
        applications: { application: { name: string; instance: EurekaInstance[] }[] }
      }
      const found = applications.application.find(({ name }) => name === service.toUpperCase())
      return (found?.instance ?? []).map(({ instanceId: id, port, status, vipAddress }) => {
        return { id, port: port.$, isUp: status === 'UP', label: vipAddress }
      })
    },
  }
}

function consul(send: Send): Omit<Registry, 'url'> {
  return {
    register: ({ service: Name, id: ID, port: Port, address: Address, metadata: Meta }) =>
      send('PUT', '/v1/agent/service/register', { Name, ID, Address, Port, Meta, Tags: ['blue'] }),
    drain: ({ id }, isDrained) =>
      send('PUT', `/v1/agent/service/maintenance/${id}?enable=${isDrained}`),
    cancel: ({ id }) => send('PUT', `/v1/agent/service/deregister/${id}`),
    async list(service) {
      const items = JSON.parse(await send('GET', `/v1/health/service/${service}`)) as ConsulEntry[]
      return items.map(({ Service: { ID: id, Port: port, Tags }, Checks }) => {
        const isUp = Checks.every(({ Status }) => Status === 'passing')
        return { id, port, isUp, label: Tags[0] }
      })
    },
  }
}

export interface Pair {
  readonly system: System
  readonly own: Registry
  readonly other: Registry
}

export function mirrorWords({ system, own, other }: Pair): string[] {
  return ['mirror', system, other.url, '--server', own.url]
}

export function startMirror(pair: Pair, ...options: readonly string[]): Child {
  return startCli([...mirrorWords(pair), '--interval', '200ms', ...options])
}

/** Returns lines such as `copy of a 80 up`, sorted. */
export async function linesOf(registry: Registry, service: string): Promise<string[]> {
  const lineOf = ({ id, port, isUp }: Listed) =>
    `${id.replace(/^(.*?)-mirror-.*/, 'copy of $1')} ${port} ${isUp ? 'up' : 'down'}`
  return (await registry.list(service)).map(lineOf).sort()
}

export async function untilLists(
  registry: Registry,
  service: string,
  lines: readonly string[],
): Promise<void> {
  await until(`${registry.url} lists ${service} as ${lines.join()}`, async () => {
    expect(await linesOf(registry, service)).toEqual(lines)
    return true
  })
}

export function untilSays(mirror: Child, text: string): Promise<true> {
  const says = () => mirror.stderr.some((line) => line.includes(text)) || undefined
  return until(`the mirror says "${text}"`, says)
}

/** Moves an instance to Rollcall and back with the same id, while two mirrors run. Then removes the copies. */
export async function moveThereAndBack(pair: Pair): Promise<void> {
  const { own, other } = pair
  const [old, moved] = [80, 81].map((port) => ({ service: 'orders', id: 'a', port })) as [App, App]
  const both = async (inOther: readonly string[], inOwn: readonly string[]) => {
    await untilLists(other, 'orders', inOther)
    await untilLists(own, 'orders', inOwn)
  }
  await other.register(old)
  await using first = startMirror(pair)
  await using second = startMirror(pair)
  await both(['a 80 up'], ['copy of a 80 up'])

  await own.register(moved)
  await both(['a 80 up', 'copy of a 81 up'], ['a 81 up', 'copy of a 80 up'])
  const listed = [...(await own.list('orders')), ...(await other.list('orders'))]
  expect(listed.map(({ label }) => label)).toEqual(Array(4).fill('blue'))
  await Promise.all([other.drain(old, true), own.drain(moved, true)])
  await both(['a 80 down', 'copy of a 81 down'], ['a 81 down', 'copy of a 80 down'])
  await Promise.all([other.drain(old, false), own.drain(moved, false)])
  await both(['a 80 up', 'copy of a 81 up'], ['a 81 up', 'copy of a 80 up'])
  await other.register({ ...old, port: 82, address: '127.0.0.2' })
  await untilLists(own, 'orders', ['a 81 up', 'copy of a 82 up'])
  await other.cancel(old)
  await both(['copy of a 81 up'], ['a 81 up'])

  expect(await first.stop()).toMatchObject({ code: 0 })
  await other.register(old)
  await own.cancel(moved)
  await both(['a 80 up'], ['copy of a 80 up'])

  await second.stop()
  expect(await linesOf(own, 'orders')).toEqual(['copy of a 80 up'])
  expect(await runCli([...mirrorWords(pair), '--remove'])).toMatchObject({ code: 0 })
  await both(['a 80 up'], [])
  expect(first.output + second.output).not.toMatch(/refuses|Cannot/)
  await other.cancel(old)
}
