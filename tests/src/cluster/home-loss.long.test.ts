/**
 * The home of an instance is lost, and its client renews at another node. The instance must stay
 * visible on every node all the time.
 *
 * @module
 */

import { Registrar, RollcallClient } from '@rollcall/client'
import type { Instance } from '@rollcall/protocol'
import { start, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { Cluster } from '../support/cluster.ts'
import { membersOf } from '../support/cluster-status.ts'
import { Fleet, namesOf, registerAt } from '../support/fleet.ts'
import { call, callJson, instanceUrl, registration, TTL_MS } from '../support/http.ts'
import { stateOf } from '../support/processes.ts'
import { untilAllShow, Witness } from '../support/witness.ts'

const LOST_MS = 5_000

/** Without renewals, an instance is hidden this long after the last message of its home. */
const HIDDEN_AFTER_MS = LOST_MS + TTL_MS

/** Longer than any silence and ttl with their tolerances. */
const STILL_MS = HIDDEN_AFTER_MS + 3_000

test.concurrent('keeps instances whose home is killed while their clients renew at other nodes', async () => {
  await using cluster = await Cluster.start()
  const [a, b, c] = urlsOf(cluster)
  const ids = namesOf('live', 20)
  await registerAt(a, { service: 'shop', ids })
  await untilAllShow([b, c], { service: 'shop', ids })
  await using atB = new Fleet({ url: b, service: 'shop', ids: ids.slice(0, 10) })
  await using atC = new Fleet({ url: c, service: 'shop', ids: ids.slice(10) })
  await using witness = new Witness({ urls: [a, b, c], service: 'shop', expected: ids })
  await until('all have renewed elsewhere', () => hasRenewed([atB, atC], 10))
  // A home does not change while its node is alive.
  expect(await homesOf(b, ids)).toEqual(new Set(['a']))

  // Disappears when the others would without renewals.
  await registerAt(a, { service: 'doomed', ids: ['one'] })
  await untilAllShow([b, c], { service: 'doomed', ids: ['one'] })
  await cluster.node('a').kill9()
  await untilAllShow([b, c], { service: 'doomed', ids: [] })
  await witness.lookAgain([b, c])
  expect(witness.lapses).toEqual([])
  expect(await homesOf(b, ids.slice(0, 10))).toEqual(new Set(['b']))
  expect(await homesOf(b, ids.slice(10))).toEqual(new Set(['c']))
  for (const fleet of [atB, atC]) {
    await fleet.stop()
    expect(fleet.missing).toEqual([])
  }
})

test.concurrent('keeps instances when a node is suspended for longer than any ttl and resumes with old data', async () => {
  await using cluster = await Cluster.start()
  const [a, b, c] = urlsOf(cluster)
  const live = namesOf('live', 10)
  const cancelled = namesOf('cancelled', 5)
  await registerAt(a, { service: 'shop', ids: [...live, ...cancelled] })
  await untilAllShow([b, c], { service: 'shop', ids: [...live, ...cancelled] })
  await using fleet = new Fleet({ url: b, service: 'shop', ids: live })
  await using witness = new Witness({ urls: [a, b, c], service: 'shop', expected: live })
  await until('all have renewed elsewhere', () => hasRenewed([fleet], 10))

  const { child, pid } = cluster.node('a')
  // No data may wait in socket buffers, since connections do not survive a long suspension.
  cluster.cutOff('a', 'in')
  child.signal('SIGSTOP')
  await until('it stands still', () => stateOf(pid) === 'T' || undefined)
  const sinceMs = systemClock.monotonicMs()
  for (const id of cancelled) await call(instanceUrl(c, 'shop', id), { method: 'DELETE' })
  await registerAt(b, { service: 'shop', ids: ['new'] }, { ttlMs: 3_600_000 })
  await untilAllShow([b, c], { service: 'shop', ids: [...live, 'new'] })
  witness.expected.add('new')
  const stood = () => systemClock.monotonicMs() - sinceMs > STILL_MS || undefined
  await until('it has stood still', stood)
  expect(await stateAt(b, 'a')).toBe('lost')
  // The node wakes with old data and must not answer before it has synchronized.
  for (const id of cancelled) witness.forbidden.add(id)
  for (const name of ['b', 'c']) cluster.cable(name, 'a').breakAll()
  cluster.mend()
  child.signal('SIGCONT')

  await cluster.agree()
  await until('it is heard again', async () => (await stateAt(b, 'a')) === 'alive' || undefined)
  // An instance without renewals disappears, which proves that renewals keep the others.
  await registerAt(a, { service: 'doomed', ids: ['one'] })
  await untilAllShow([a, b, c], { service: 'doomed', ids: ['one'] })
  await untilAllShow([a, b, c], { service: 'doomed', ids: [] })
  await witness.lookAgain()
  expect(witness.lapses).toEqual([])
  await fleet.stop()
  expect(fleet.missing).toEqual([])
})

test.concurrent('a client that knows all nodes keeps its instances when the node in use is killed', async () => {
  await using cluster = await Cluster.start()
  const [a, b, c] = urlsOf(cluster)
  await using client = new RollcallClient({ servers: [a, b, c] })
  const registered: string[] = []
  const lost: string[] = []
  const registrar = new Registrar({
    client,
    onRegistered: ({ id }) => {
      registered.push(id)
    },
    onLost: ({ id }) => {
      lost.push(id)
    },
  })
  await using _ = start(registrar)
  const ids = namesOf('client', 5)
  const body = registration({ ttlMs: TTL_MS })
  for (const id of ids) registrar.put({ service: 'shop', id, body })
  await registrar.settled()
  await untilAllShow([a, b, c], { service: 'shop', ids })
  await using witness = new Witness({ urls: [b, c], service: 'shop', expected: ids })

  await registerAt(a, { service: 'doomed', ids: ['one'] })
  await untilAllShow([b, c], { service: 'doomed', ids: ['one'] })
  await cluster.node('a').kill9()
  await untilAllShow([b, c], { service: 'doomed', ids: [] })
  await witness.lookAgain()
  expect(witness.lapses).toEqual([])
  expect([registered.toSorted(), lost]).toEqual([ids, []])
  const renewedAt = async () => {
    const { lastRenewedAt = 0 } = await callJson<Instance>(instanceUrl(b, 'shop', 'client-0'))
    return lastRenewedAt
  }
  const beforeMs = await renewedAt()
  await until('it continues to renew', async () => (await renewedAt()) > beforeMs || undefined)
})

function urlsOf(cluster: Cluster): readonly [string, string, string] {
  return [cluster.url('a'), cluster.url('b'), cluster.url('c')]
}

function hasRenewed(fleets: readonly Fleet[], each: number): true | undefined {
  return fleets.every(({ renewed }) => renewed >= each) || undefined
}

/** Reads the home of each instance, since a new home does not cause a change event. */
async function homesOf(url: string, ids: readonly string[]): Promise<ReadonlySet<string>> {
  const instances = ids.map((id) => callJson<Instance>(instanceUrl(url, 'shop', id)))
  return new Set((await Promise.all(instances)).map(({ home }) => home))
}

async function stateAt(url: string, id: string): Promise<string | undefined> {
  return (await membersOf(url)).get(id)?.planes.instances.state
}
