/**
 * A node and an API server of Kubernetes, between which a test runs mirrors.
 *
 * @module
 */

import { expect, onTestFinished } from 'vitest'
import { RollcallClient } from '@rollcall/client'
import { deferred } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { openRegistry } from '../registry.ts'
import type { Run } from '../run.ts'
import { ApiServer } from './api-server.ts'

export const withoutHash = (line: string) => line.replace(/-mirror-\w+/, '')

/** With `access`, the principals `admin` and `mirror` must exist. */
export async function setUp(access?: string) {
  const api = await ApiServer.open()
  const registry = await openRegistry({
    fronts: ['eureka', 'nacos'],
    ...(access !== undefined && { access }),
  })
  const client = new RollcallClient({ servers: [registry.url], ...(access && { token: 'admin' }) })
  const runs: Run[] = []
  // Long answers of the node wait for turns of its clock.
  const end = deferred()
  const turns = registry.t.withTurns(end.promise)
  onTestFinished(async () => {
    for (const one of runs) one.stop()
    const codes = await Promise.all(runs.map(({ code }) => code))
    await Promise.all([client.close(), api[Symbol.asyncDispose]()])
    end.resolve()
    await turns
    await registry[Symbol.asyncDispose]()
    expect(codes.filter((code) => code !== 0)).toEqual([])
  })
  const words = ['mirror', 'kubernetes', api.http.url, '--name', 'east']
  if (access) words.push('--token', 'mirror')
  const start = (...options: readonly string[]) => {
    const running = registry.begin([...words, '--interval', '100ms', ...options])
    runs.push(running)
    return running
  }
  const once = async (...options: readonly string[]) => {
    const { code, out, err } = registry.begin([...words, ...options])
    return { code: await code, out: out.map(withoutHash).sort(), err }
  }
  const instances = async (service: string, env?: string) => {
    const view = await client.service(service, env ? { env } : {}).catch(() => undefined)
    return view?.instances.toSorted((a, b) => a.id.localeCompare(b.id)) ?? []
  }
  const states = async (service: string, env?: string) =>
    (await instances(service, env)).map(({ id, status }) => `${withoutHash(id)} ${status}`)
  const register = (service: string, id: string, ...addresses: readonly string[]) =>
    client.register({ service, id }, { addresses: [...addresses] })
  const slices = (service: string) =>
    api.objects.endpointslices.filter(
      ({ metadata }) =>
        metadata.namespace === 'machines' && metadata.name.startsWith(`${service}-`),
    )
  const endpoints = (service: string) =>
    slices(service)
      .flatMap((slice) => slice.endpoints ?? [])
      .map(({ addresses, conditions }) => `${addresses[0]} ${conditions?.ready}`)
      .sort()
  return { api, registry, client, start, once, instances, states, register, slices, endpoints }
}

export function becomes(read: () => unknown) {
  return expect.poll(read, { timeout: 20_000, interval: 10 })
}

export function said({ err }: Run, pattern: RegExp) {
  return until(`the mirror says ${pattern}`, () => err.find((line) => pattern.test(line)))
}
