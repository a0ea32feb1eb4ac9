import type { PlannedCheck, ProbeOptions } from '@rollcall/checks'
import type { Registration } from '@rollcall/client'
import { parseRuleResource, type AgentRule } from '@rollcall/protocol/agent-rules'
import { silentLog, start } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { SelfRegistration } from './self-registration.ts'
import { rulesOf } from './testing/rules.ts'
import { socketOn, surveyOf } from './testing/surveys.ts'

const CHECKED = "match: {}, name: shop, checks: { target: 'http:/ok', interval: 1s }"
const PROBE_MS = 100
/** Long enough for a survey and two results. */
const A_WHILE_MS = 4_000

function setUp(rules: readonly AgentRule[]) {
  const clock = new FakeClock()
  const calls: string[] = []
  const puts: Registration[] = []
  const probes: (ProbeOptions & Pick<PlannedCheck, 'subject'>)[] = []
  const world = { rules, isFailing: false }
  const running = start(
    new SelfRegistration({
      registrar: {
        put: (registration) => {
          if (registration.service === 'infra.machine') return
          calls.push(`${registration.service} ${registration.body.status}`)
          puts.push(registration)
        },
        remove: ({ service }) => calls.push(`${service} cancelled`),
      },
      survey: () => Promise.resolve(surveyOf([socketOn(80)])),
      uptimeMs: () => 0,
      naming: () => ({ rules: world.rules }),
      prober: {
        probe: async ({ subject }, options) => {
          probes.push({ subject, ...options })
          await clock.sleep(PROBE_MS, new AbortController().signal)
          return world.isFailing ? { reason: 'answers 500', isClosed: false } : undefined
        },
      },
      clock,
      random: () => 0.5,
      log: silentLog,
    }),
  )
  const after = async (ms: number) => {
    await clock.advance(0)
    await clock.advance(ms)
    return calls.splice(0)
  }
  return { after, puts, probes, world, [Symbol.asyncDispose]: () => running[Symbol.asyncDispose]() }
}

test('registers a listener after its first success, and follows its checks', async () => {
  await using agent = setUp(rulesOf(`${CHECKED}, scheme: http, tags: [agent, web], ttl: 9s`))
  expect(await agent.after(PROBE_MS - 1)).toEqual([])
  expect(await agent.after(PROBE_MS)).toEqual(['shop up'])
  agent.world.isFailing = true
  expect(await agent.after(A_WHILE_MS)).toEqual(['shop down'])
  expect(agent.puts.at(-1)?.body).toMatchObject({
    addresses: ['http://192.0.2.5:80'],
    tags: ['agent', 'web'],
    ttlMs: 9_000,
    statusReason: 'answers 500',
    metadata: { 'rollcall.checks': 'http:/ok' },
  })
  agent.world.isFailing = false
  expect(await agent.after(A_WHILE_MS)).toEqual(['shop up'])
  expect(agent.puts.at(-1)?.body).not.toHaveProperty('statusReason')
})

test('a listener that fails from the start is never up, and one failure is no verdict', async () => {
  await using agent = setUp(rulesOf(CHECKED))
  agent.world.isFailing = true
  expect(await agent.after(1_000)).toEqual([])
  expect(await agent.after(A_WHILE_MS)).toEqual(['shop down'])
})

test('a change of the rules takes no healthy instance out of the traffic', async () => {
  await using agent = setUp(rulesOf('match: {}, name: shop'))
  const change = (...texts: string[]) => {
    agent.world.rules = rulesOf(...texts)
    return agent.after(A_WHILE_MS)
  }
  expect(await agent.after(0)).toEqual(['shop up'])
  expect(await change(CHECKED)).toEqual(['shop up'])
  expect(await change('match: { port: 1 }', CHECKED.replace('1s', '2s'))).toEqual([])
  expect(await change(CHECKED.replace('shop', 'web').replace('1s', '2s'))).toEqual([
    'web up',
    'shop cancelled',
  ])
  expect(await change('match: {}, ignore: true')).toEqual(['web cancelled'])
  agent.probes.length = 0
  await agent.after(A_WHILE_MS)
  expect(agent.probes).toEqual([])
})

test('gives a command the address, port and pid of the listener', async () => {
  await using agent = setUp(rulesOf('match: {}, checks: { command: [check, secret] }'))
  await agent.after(A_WHILE_MS)
  expect(agent.probes[0]?.subject).toEqual({
    kind: 'command',
    command: ['check', 'secret'],
    variables: {
      ROLLCALL_CHECK_ADDRESS: '192.0.2.5',
      ROLLCALL_CHECK_PORT: '80',
      ROLLCALL_CHECK_PID: '100',
    },
  })
  expect(agent.puts[0]?.body.metadata?.['rollcall.checks']).toBe('command')
})

test('the check of a resource may call only addresses of this machine', async () => {
  await using agent = setUp([parseRuleResource('r', { match: '{}', checks: 'tcp' })])
  await agent.after(A_WHILE_MS)
  const { refusal, followsRedirects } = agent.probes[0] ?? {}
  const allowed = ['192.0.2.5', '127.0.0.2', '::1', '198.51.100.77', '2001:db8::6'].filter(
    (ip) => refusal?.(ip, 80) === undefined,
  )
  expect([allowed, followsRedirects]).toEqual([['192.0.2.5', '127.0.0.2', '::1'], false])
})
