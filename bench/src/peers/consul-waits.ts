/**
 * Thousands of blocking queries at a node and at Consul: how soon they have a change, and what a change
 * costs that is not theirs.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { ask, median, untilIdle } from '../clients/contest.ts'
import { filled, SERVICES } from '../clients/requests.ts'
import { beside, isSelected, milliseconds, type Bench, type Row } from '../suite/scenario.ts'
import { cpuSeconds } from '../tools/cpu-time.ts'
import { catalogRegistration, go, HEALTH, PUT_KEY, VALUE } from './consul-requests.ts'
import { askEach, type Parties, type Party } from './duel.ts'
import { WaitingClients } from './waiting-clients.ts'

const ON_A_SERVICE = 2_000
const ON_EMPTY_PREFIXES = 5_000
const QUICK_SHARE = 0.1
const WARM_UP_CHANGES = 2
const INSTANCE = 507
/** Spring waits on a prefix for each profile of an application, and most of them are empty. */
const PROFILE = '/v1/kv/config/orders-{service},profile-{id}/'
const SHARED_KEY = go('PUT', '/v1/kv/config/application/data', '{id}')
const WATCHED_MS = 2_000

/** The time from the request of a change until the last client has it. */
export async function changeToWaiting(bench: Bench, parties: Parties): Promise<Row[]> {
  if (!isSelected(bench.only, 'change')) return []
  const count = ON_A_SERVICE * (bench.quick ? QUICK_SHARE : 1)
  const request = { ...HEALTH, path: filled(HEALTH.path, INSTANCE) }
  const timesAt = async (party: Party): Promise<number[]> => {
    await using clients = new WaitingClients(party)
    await clients.open(count, request)
    const times: number[] = []
    for (let round = 0; round < WARM_UP_CHANGES + bench.rounds; round += 1) {
      const build = `change-${round}`
      clients.forget()
      const sentAtMs = systemClock.monotonicMs()
      await ask(party, catalogRegistration(build), INSTANCE)
      times.push(Math.round((await clients.allHave(`"${build}"`)) - sentAtMs))
      await untilIdle(party.pid)
    }
    return times.slice(WARM_UP_CHANGES)
  }
  const [ours, theirs] = [await timesAt(parties.ours), await timesAt(parties.theirs)]
  return [
    {
      measure: `until ${count} waiting clients have a change`,
      ...beside(milliseconds(median(ours)), parties.peer, median(theirs)),
      details: { ours: ours.join(' '), theirs: theirs.join(' ') },
    },
  ]
}

export async function writeBesideWaits(bench: Bench, parties: Parties): Promise<Row[]> {
  if (!isSelected(bench.only, 'empty-waits')) return []
  const count = ON_EMPTY_PREFIXES * (bench.quick ? QUICK_SHARE : 1)
  const ours = await costOfWrite(parties.ours, count)
  const theirs = await costOfWrite(parties.theirs, count)
  const what = `one write below \`config/\` with ${count} waits on empty prefixes`
  return [
    {
      measure: `${what}: waits that end`,
      ...beside({ value: ours.ended, unit: '' }, parties.peer, theirs.ended),
      targets: [{ text: `≤ ${parties.peer}`, isMet: ours.ended <= theirs.ended }],
      details: {},
    },
    {
      measure: `${what}: CPU time`,
      ...beside(milliseconds(ours.cpuMs), parties.peer, theirs.cpuMs),
      notes: ['in steps of 10 ms, with all else that the server does in 2 s'],
      details: {},
    },
  ]
}

async function costOfWrite(party: Party, count: number): Promise<{ ended: number; cpuMs: number }> {
  await askEach({ ...party, count: SERVICES }, PUT_KEY)
  await ask(party, SHARED_KEY, 0)
  await using clients = new WaitingClients(party)
  await clients.open(count, go('GET', `${PROFILE}?recurse=`))
  await sleep(WATCHED_MS)
  clients.forget()
  const before = cpuSeconds(party.pid)
  await ask(party, SHARED_KEY, 1)
  await sleep(WATCHED_MS)
  await untilIdle(party.pid)
  const cost = { ended: clients.ended, cpuMs: (cpuSeconds(party.pid) - before) * 1_000 }
  clients.forget()
  await ask(party, go('PUT', `${PROFILE}data`, VALUE), 0)
  await until('a write to a prefix ends its wait', () => clients.ended > 0 || undefined)
  return cost
}
