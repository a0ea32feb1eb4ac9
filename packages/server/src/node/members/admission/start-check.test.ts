import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { silentLog, start } from '@rollcall/runtime'
import { FakeClock, until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { factsWith, type Situation } from '../testing/admission-facts.ts'
import { StartCheck } from './start-check.ts'

/** A server that answers as a node of the own cluster while `isUp` is true. */
async function nodeWith(node: string, memberId: string) {
  const state = { isUp: true, requests: 0, peers: [] as string[], address: '', clusterToken: 'own' }
  const server = createServer(({ url = '' }, response) => {
    state.requests += 1
    const planes = { instances: { state: 'alive' } }
    const members = state.peers.map((peer) => ({ http: `http://${peer}`, self: false, planes }))
    const catalog = {
      clusterToken: state.clusterToken,
      foundedAt: 1,
      leader: node,
      member: { memberId, url: '' },
    }
    const body = url.endsWith('/members') ? { members } : { node, zone: 'east', catalog }
    response.writeHead(state.isUp ? 200 : 502).end(JSON.stringify(body))
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  state.address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  return state
}

/** The check of `n1`, whose folder remembers only `peer`. That peer knows the original of the folder. */
async function setUp(
  situationOf = (seeds: string[]): Situation => ({ join: [], remembered: seeds }),
) {
  const [original, peer] = [await nodeWith('n1', 'a1'), await nodeWith('n2', 'a2')]
  peer.peers.push(original.address)
  const neighbours = { seeds: [peer.address], heldSeeds: new Set<string>() }
  const facts = factsWith([], situationOf(neighbours.seeds))
  const clock = new FakeClock()
  const check = new StartCheck({
    config: { peers: [], etcdPrefix: '/rollcall' },
    cluster: { value: { ...facts.own.identity, nodes: neighbours.seeds } },
    certificate: undefined,
    neighbours,
    sockets: '',
    facts: () => facts,
    clock,
    log: silentLog,
  })
  const untilAttempted = () =>
    until(
      'the check rests or has ended',
      () => clock.pending > 0 || neighbours.heldSeeds.size === 0 || undefined,
    )
  return { check, original, peer, neighbours, clock, untilAttempted }
}

test('a copy finds its original through a remembered node, and a moved folder starts', async () => {
  const { check, original, neighbours } = await setUp()
  await expect(check.assertMayStart()).rejects.toThrow(`"n1" at ${original.address}`)
  original.isUp = false
  await check.assertMayStart()
  expect([...neighbours.heldSeeds]).toEqual([])
})

test('a copy that reaches its cluster only later exits without having connected', async () => {
  const { check, peer, neighbours } = await setUp()
  peer.isUp = false
  await check.assertMayStart()
  peer.isUp = true
  await expect(check.run(new AbortController().signal)).rejects.toThrow('is a copy')
  expect([...neighbours.heldSeeds]).toEqual([peer.address])
})

test('releases a remembered address when its node returns', async () => {
  const { check, original, peer, neighbours, clock } = await setUp()
  original.isUp = false
  peer.isUp = false
  await check.assertMayStart()
  await using _ = start(check)
  const advanceUntil = (what: string, isDone: () => boolean) =>
    until(what, async () => {
      await clock.advance(1_000)
      return isDone() || undefined
    })
  await advanceUntil('it asks again', () => peer.requests > 2)
  expect([...neighbours.heldSeeds]).toEqual([peer.address])
  peer.isUp = true
  await advanceUntil('it is released', () => neighbours.heldSeeds.size === 0)
})

test('does not ask an address that the cluster has forgotten, and keeps holding it back', async () => {
  const { check, original, peer, neighbours, untilAttempted } = await setUp()
  original.isUp = false
  peer.isUp = false
  await check.assertMayStart()
  const requestsAtStart = peer.requests
  peer.isUp = true
  neighbours.seeds = []

  await using _ = start(check)
  await untilAttempted()

  expect(peer.requests).toBe(requestsAtStart)
  expect([...neighbours.heldSeeds]).toEqual([peer.address])
})

test('keeps holding back an address of --join at which another cluster appears', async () => {
  const { check, peer, neighbours, untilAttempted } = await setUp((seeds) => ({
    join: seeds,
    remembered: [],
    own: { members: ['n1'] },
  }))
  peer.isUp = false
  await check.assertMayStart()
  peer.isUp = true
  peer.clusterToken = 'other'

  await using _ = start(check)
  await untilAttempted()

  expect([...neighbours.heldSeeds]).toEqual([peer.address])
})

test('a stop ends the checks of an address that is down', async () => {
  const { check, peer, clock, untilAttempted } = await setUp()
  peer.isUp = false
  await check.assertMayStart()
  const running = start(check)
  await untilAttempted()

  await running[Symbol.asyncDispose]()

  expect(clock.pending).toBe(0)
})
