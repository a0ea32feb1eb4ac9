/**
 * Typical set-ups, with the results that the rules in `docs/reference/services.md` give for them.
 *
 * @module
 */

import { expect, test } from 'vitest'
import { setUpSite, type Agent, type Program } from './testing/site.ts'

type Agents = Readonly<Record<string, Agent>>

const [IP_A, IP_B, FLOATING, PROXY] = ['10.0.0.1', '10.0.0.2', '10.0.0.100', '10.0.0.50']
const [IN_DOCKER, IN_REAL_NETWORK] = ['172.17.0.2', '172.17.0.11']
const A: Agent = { ips: [IP_A], hasBridge: true }
const B: Agent = { ips: [IP_B], hasBridge: true }
const TWO: Agents = { a: A, b: B }
const PROXIED: Agents = { a: { ...A, from: PROXY }, b: { ...B, from: PROXY } }
const WITH_BOX: Agents = { ...TWO, box: { ips: [IN_DOCKER], from: IP_A } }
const ONLY_BOX: Agents = { box: { ips: [IN_DOCKER], from: '127.0.0.1' } }
const WITH_FLOATING: Agents = { a: { ...A, ips: [IP_A, FLOATING] }, b: B }
const real = (more: Partial<Agent> = {}): Agents => ({ a: { ips: [IN_REAL_NETWORK], ...more } })
const HOLD = { holdMs: 3_600_000 }

interface SetUp {
  /** Default: `a` and `b`. */
  readonly agents?: Agents
  /** Where the program listens. Default: `a`. */
  readonly listener?: string
  readonly sent: Program
  readonly machine?: string
  readonly copy: 'hidden' | 'listed' | 'none'
  /** The machines on which the instance is uncertain. */
  readonly uncertain?: readonly string[]
}

const SET_UPS: Readonly<Record<string, SetUp>> = {
  'the SDK on a host': {
    sent: { host: IP_A, hostname: 'a', from: IP_A },
    machine: 'a',
    copy: 'hidden',
  },
  'only an address, behind a proxy': {
    agents: PROXIED,
    sent: { host: IP_A, from: PROXY },
    machine: 'a',
    copy: 'hidden',
  },
  'a deployment tool': {
    sent: { host: IP_A, from: IP_B, isPersistent: true },
    machine: 'a',
    copy: 'hidden',
  },
  'the SDK registers another machine': {
    sent: { host: IP_A, hostname: 'b', from: IP_B },
    machine: 'b',
    copy: 'hidden',
    uncertain: ['a'],
  },
  'another machine is stated': {
    sent: { host: IP_A, hostname: 'b', from: IP_B, stated: 'b' },
    machine: 'b',
    copy: 'listed',
    uncertain: ['a'],
  },
  'a published port': {
    sent: { host: IP_A, hostname: '3f9c', from: IP_A },
    machine: 'a',
    copy: 'hidden',
  },
  'a published port, with an agent inside': {
    agents: WITH_BOX,
    sent: { host: IP_A, hostname: 'box', from: IP_A },
    machine: 'box',
    copy: 'hidden',
    uncertain: ['a'],
  },
  'a container with its bridge address': {
    sent: { host: IN_DOCKER, hostname: '3f9c', from: IP_A },
    copy: 'listed',
    uncertain: ['a'],
  },
  'a container states its host': {
    sent: { host: IN_DOCKER, hostname: '3f9c', from: IP_A, stated: 'a' },
    machine: 'a',
    copy: 'listed',
  },
  'a container host without an agent': {
    agents: { b: B },
    sent: { host: IN_DOCKER, hostname: '3f9c', from: IP_A, isPersistent: true },
    copy: 'none',
    uncertain: ['a'],
  },
  'loopback without a name': {
    sent: { host: '127.0.0.1', from: IP_A },
    copy: 'hidden',
    uncertain: ['a', 'b'],
  },
  'loopback behind a proxy': {
    agents: PROXIED,
    sent: { host: '127.0.0.1', from: PROXY },
    copy: 'listed',
    uncertain: ['a', 'b'],
  },
  'the address of the bridge': {
    sent: { host: '172.17.0.1', from: IP_A },
    copy: 'hidden',
    uncertain: ['a', 'b'],
  },
  "a program beside a container's agent": {
    agents: WITH_BOX,
    listener: 'box',
    sent: { host: IN_DOCKER, from: IP_A },
    machine: 'box',
    copy: 'hidden',
    uncertain: ['a'],
  },
  'an equal container on another host': {
    agents: WITH_BOX,
    listener: 'box',
    sent: { host: IN_DOCKER, from: IP_B },
    copy: 'listed',
    uncertain: ['b', 'box'],
  },
  'an equal container states its name': {
    agents: ONLY_BOX,
    listener: 'box',
    sent: { host: IN_DOCKER, from: '127.0.0.1', stated: 'box-b' },
    machine: 'box',
    copy: 'listed',
  },
  'the real network 172.17.0.0/24': {
    agents: real(),
    sent: { host: IN_REAL_NETWORK, from: '172.17.0.7' },
    machine: 'a',
    copy: 'hidden',
  },
  'that network, from another one': {
    agents: real({ container: 'false' }),
    sent: { host: IN_REAL_NETWORK, from: PROXY },
    machine: 'a',
    copy: 'hidden',
  },
  'that network, from another one, with an agent that does not say where it runs': {
    agents: real(),
    sent: { host: IN_REAL_NETWORK, from: PROXY },
    machine: 'a',
    copy: 'listed',
  },
  'a routed pod': {
    agents: { a: { ips: [IP_A], container: 'true' }, b: B },
    sent: { host: IP_A, from: PROXY },
    machine: 'a',
    copy: 'hidden',
  },
  'a standby registers a floating address': {
    agents: WITH_FLOATING,
    sent: { host: FLOATING, hostname: 'b', from: IP_B },
    machine: 'b',
    copy: 'listed',
    uncertain: ['a'],
  },
  'a floating address without a name': {
    agents: WITH_FLOATING,
    sent: { host: FLOATING, from: PROXY, isPersistent: true },
    machine: 'a',
    copy: 'hidden',
  },
  'only a name with a domain': {
    sent: { host: 'a.example.org', hostname: 'a.example.org', from: IP_A },
    copy: 'hidden',
    uncertain: ['a'],
  },
  'an equal name in another domain': {
    sent: { host: '10.7.0.1', hostname: 'a.staging.example.org', from: '10.7.0.1' },
    copy: 'listed',
    uncertain: ['a'],
  },
}

test.for(Object.entries(SET_UPS))('%s', async ([, setUp]) => {
  const { agents = TWO, listener = 'a', sent, machine, copy, uncertain = [] } = setUp
  await using s = await setUpSite(agents)
  const names = [...new Set([listener, ...Object.keys(agents)])].toSorted()
  const agent = agents[listener]
  if (!agent) await s.catalog.catalog.machines.register(listener, { ip: IP_A })
  s.register(sent)

  if (agent) expect(s.listsCopy(listener, agent) ? 'listed' : 'hidden').toBe(copy)
  expect(names.find((name) => name === s.machineOf())).toBe(machine)
  for (const name of names) {
    const { instances } = await s.drain(name)
    const isUncertain = instances.some(({ outcome }) => outcome === 'uncertain')
    expect([name, s.getsTraffic(), isUncertain]).toEqual([
      name,
      name !== machine,
      uncertain.includes(name),
    ])
    await s.undrain(name)
  }
})

test('a floating address moves, and returns to the held machine', async () => {
  await using s = await setUpSite(WITH_FLOATING)
  const moveTo = async (name: string) => {
    s.startAgent('a', name === 'a' ? { ...A, ips: [IP_A, FLOATING] } : A)
    s.startAgent('b', name === 'b' ? { ...B, ips: [IP_B, FLOATING] } : B)
    await s.review()
    return [s.machineOf(), s.getsTraffic()]
  }
  s.register({ host: FLOATING, from: PROXY, isPersistent: true })
  await s.drain('a', HOLD)

  expect(await moveTo('a')).toEqual(['a', false])
  expect(await moveTo('b')).toEqual(['b', true])
  expect(await moveTo('a')).toEqual(['a', false])
})

test('a held machine gains a domain', async () => {
  await using s = await setUpSite(TWO)
  await s.drain('a', HOLD)
  s.stopAgent('a')
  s.startAgent('a.example.org', A)

  s.register({ host: IP_A, hostname: 'a.example.org', from: IP_A })

  expect([s.machineOf(), s.getsTraffic()]).toEqual(['a.example.org', false])
  expect(s.listsCopy('a.example.org', A)).toBe(false)
  await s.undrain('a')
  expect(s.getsTraffic()).toBe(true)
})

test('the address of a held machine is reused', async () => {
  await using s = await setUpSite(TWO)
  await s.drain('a', HOLD)
  s.stopAgent('a')
  s.register({ host: IP_A, from: IP_A })
  s.register({ id: 'persistent', host: IP_A, from: IP_B, isPersistent: true })
  await s.review()
  expect([s.getsTraffic(), s.getsTraffic('persistent')]).toEqual([false, false])

  s.startAgent('new-9', A)
  await s.review()

  expect([s.getsTraffic(), s.getsTraffic('persistent')]).toEqual([true, false])
  expect([s.machineOf(), s.listsCopy('new-9', A)]).toEqual(['new-9', false])
})
