/**
 * Why a service was short of instances, asked after the node was killed.
 *
 * @module
 */

import type { ServiceTimeline } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call, callJson, instanceUrl, registration, serviceUrl } from '../support/http.ts'
import { runCli } from '../support/run-cli.ts'
import { passSafeTime } from '../support/safe-time.ts'
import { startServer, type Server } from '../support/spawn-server.ts'

test('a node explains a loss of instances that happened before it was killed', async () => {
  await using folder = await temporaryFolder()
  const data = folder.path
  await using killed = await startServer({ data })
  for (const id of ['a', 'b', 'c']) await register(killed, id)
  const session = `session=${systemClock.wallMs()}`
  await call(`${instanceUrl(killed.url, 'shop', 'a')}?${session}`, { method: 'DELETE' })
  await call(instanceUrl(killed.url, 'shop', 'b'), {
    method: 'PATCH',
    body: { statusOverride: 'out_of_service' },
  })
  await until(
    'the events are recorded',
    async () => (await eventsOn(killed)).length === 5 || undefined,
  )
  const before = await eventsOn(killed)
  await passSafeTime(killed)
  await killed.kill9()

  await using server = await startServer({ data })
  expect(await eventsOn(server)).toEqual(before)
  await register(server, 'd')

  const { code, stdout } = await runCli([
    'explain',
    'shop',
    '--since',
    '5m',
    '--server',
    server.url,
  ])
  expect(code).toBe(0)
  expect(stdout).toContain('2 visible instances in env "default", 1 of them up.')
  expect(stdout).toContain('1 of them was cancelled by its client: a.')
  expect(stdout).toMatch(/"out_of_service", which an operator had set: b\./)
  expect(stdout).toMatch(/^Node "\S+" started at /m)
  expect(stdout.match(/ registered /g)).toHaveLength(4)
})

async function eventsOn({ url }: Server): Promise<ServiceTimeline['events']> {
  return (await callJson<ServiceTimeline>(`${serviceUrl(url, 'shop')}/timeline`)).events
}

test('a restarted node names the drain of an instance that registers again at a peer', async () => {
  await using folder = await temporaryFolder()
  const options = { data: folder.path, args: ['--id', 'n1'] }
  await using stopped = await startServer(options)
  await register(stopped, 'a')
  await register(stopped, 'b')
  await runCli(['drain', 'shop', 'a', '--server', stopped.url])
  await call(instanceUrl(stopped.url, 'shop', 'a'), { method: 'DELETE' })
  await stopped.stop()

  await using server = await startServer(options)
  await using peer = await startServer({ args: ['--id', 'n2', '--peers', server.http] })
  await register(peer, 'a')
  await until('the registration has arrived', () => callJson(instanceUrl(server.url, 'shop', 'a')))
  await call(instanceUrl(server.url, 'shop', 'b'), { method: 'DELETE' })

  const { stdout } = await runCli(['explain', 'shop', '--since', '5m', '--server', server.url])
  expect(stdout).toContain('"out_of_service", which an operator had set: a.')
})

async function register({ url }: Server, id: string): Promise<void> {
  await callJson(instanceUrl(url, 'shop', id), { method: 'PUT', body: registration() })
}
