/**
 * Agents with one hostname at a node in this process. Only the agents' clock advances, so no
 * instance expires.
 *
 * @module
 */

import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { MACHINE_SERVICE, WAITING_SERVICE } from '@rollcall/protocol'
import { silentLog, start } from '@rollcall/runtime'
import { FakeClock, until } from '@rollcall/runtime/testing'
import { setUpApp } from '@rollcall/server/testing'
import { expect, onTestFinished, test } from 'vitest'
import { runAgent } from '../../../packages/agent/src/run-agent.ts'
import { agentRisks } from '../../../packages/server/src/node/checks/agents.ts'

const CLONE_IP = '192.0.2.77'
const MACHINE = `/services/${MACHINE_SERVICE}/instances/db-1`

async function setUp() {
  const t = await setUpApp()
  onTestFinished(() => t[Symbol.asyncDispose]())
  const { url } = await t.listen()
  const listener = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void listener.close())
  await once(listener, 'listening')
  const id = `db-1:${(listener.address() as AddressInfo).port}`
  const clock = new FakeClock()
  const own = (service: string) => [...t.plane.snapshot({ env: 'default', service }).own]
  return {
    t,
    clock,
    own,
    risks: () => agentRisks({ instances: t.plane, clock: t.clock }),
    listener: () =>
      [...t.plane.serviceKeys()]
        .flatMap((key) => (key ? own(key.service) : []))
        .find((one) => one.id === id),
    soon: <T>(what: string, look: () => T | undefined | false, stepMs = 1_000) =>
      until(what, async () => {
        await clock.advance(stepMs)
        return look() || undefined
      }),
    startAgent: () => {
      const output: string[] = []
      const options = {
        servers: [url],
        hostname: 'db-1',
        clock,
        print: (line: string) => output.push(line),
        table: () => [],
        log: { ...silentLog, warn: (facts: object) => output.push(JSON.stringify(facts)) },
      }
      const running = start({ run: (signal) => runAgent({ ...options, signal }) })
      const said = (text: string) => output.some((line) => line.includes(text))
      return { ...running, said }
    },
  }
}

test('an agent waits while a clone has its name, and returns with its services', async () => {
  const { t, clock, own, risks, listener, soon, startAgent } = await setUp()
  await using first = startAgent()
  const { id, service, record } = await soon('the listener', listener)
  // The clone's clock is an hour ahead.
  const session = clock.wallMs() + 3_600_000
  const paths = [MACHINE, `/services/${service.name}/instances/${id}`]
  const metadata = { addresses: CLONE_IP, bind: '::' }
  const body = { addresses: [], tags: ['agent'], metadata, session }
  await t.api(`PUT ${MACHINE}`, { body: { ...body, metadata: { addresses: CLONE_IP } } })
  await t.api(`PUT ${paths[1]}`, { body })
  await soon('the wait', () => first.said(`agent at ${CLONE_IP}`) && own(WAITING_SERVICE)[0])
  expect(await risks()).toEqual([expect.stringContaining(`at ${CLONE_IP} has the name`)])

  for (const path of paths) await t.api(`DELETE ${path}?session=${session}`)
  expect((await soon('the return', listener)).record.content.addresses).toEqual(
    record.content.addresses,
  )
  await soon('the machine', () => own(MACHINE_SERVICE)[0])
  expect(await risks()).toEqual([])
  expect(first.said('is free again')).toBe(true)
  expect(first.said('left to another registration') || first.said('rejected')).toBe(false)
})

test('the first of three agents returns, and a cancelled agent does not', async () => {
  const { t, own, listener, soon, startAgent } = await setUp()
  const untilWaiting = (count: number) =>
    soon(`${count} wait`, () => own(WAITING_SERVICE).length === count)
  await using first = startAgent()
  await soon('the listener', listener)
  await using second = startAgent()
  await untilWaiting(1)
  await using third = startAgent()
  await untilWaiting(2)

  await third[Symbol.asyncDispose]()
  await soon('the return', () => first.said('is free again'))
  await soon('the machine', () => own(MACHINE_SERVICE)[0], 0)
  await soon('the listener', listener)
  expect(second.said('is free again')).toBe(false)

  await second[Symbol.asyncDispose]()
  await untilWaiting(0)
  await t.api(`DELETE ${MACHINE}`)
  await soon('the cancel', () => first.said('Somebody has cancelled') && !listener())
  expect([own(MACHINE_SERVICE), own(WAITING_SERVICE)]).toEqual([[], []])
})
