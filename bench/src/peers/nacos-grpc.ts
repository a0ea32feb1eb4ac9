/**
 * Nacos' calls and pushes on gRPC, at a node and at r-nacos.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { invariant, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { ask, compare, median, untilIdle, type CountingSide } from '../clients/contest.ts'
import { filled, SERVICES } from '../clients/requests.ts'
import { CONNECTIONS } from '../suite/measures.ts'
import {
  atMost,
  beside,
  isSelected,
  milliseconds,
  type Bench,
  type Row,
} from '../suite/scenario.ts'
import { residentMiB } from '../tools/resident-memory.ts'
import { FIRST_BUILD, occurrences, type Parties, type Party } from './duel.ts'
import { NacosClients } from './nacos-clients.ts'
import { payload } from './nacos-connection.ts'
import { instanceFields, naming, QUERY_FIELDS, registration, serviceOf } from './nacos-requests.ts'

interface NacosParty extends Party {
  readonly grpcPort: number
}

export interface NacosParties extends Parties {
  readonly ours: NacosParty
  readonly theirs: NacosParty
}

/** Both servers do a part of their work a second after a registration or a close. */
export const QUIET_MS = 1_500
const TARGET = 0.45
const WARM_UP_SECONDS = 3
const SUBSCRIBERS = 5_000
const QUICK_SHARE = 0.1
const CONNECTION_MAX_KIB = 60
const WARM_UP_CHANGES = 2
const INSTANCE = 507
/** Lets the acknowledgements of a push arrive, and the push that follows a subscription. */
const SETTLE_MS = 2_000

const queryOf = (n: number): Buffer =>
  payload('ServiceQueryRequest', naming(serviceOf(n), QUERY_FIELDS))

export async function queries(bench: Bench, parties: NacosParties): Promise<Row[]> {
  if (!isSelected(bench.only, 'grpc-query')) return []
  return await duel(bench, parties, queryLoad())
}

/** A server under queries of all its services. */
export function querySide(party: NacosParty): CountingSide {
  return sideOf(party, queryLoad())
}

function queryLoad(): Load {
  const messages = Array.from({ length: SERVICES }, (_, n) => queryOf(n))
  return {
    measure: 'query by gRPC',
    callsMax: Infinity,
    messageOf: (_client, n) => messages[n % SERVICES] ?? queryOf(n),
    instancesOf: ({ count }) => count / SERVICES,
  }
}

/** A connection has one instance of a service, so each turn has new connections, with new addresses. */
export async function registrations(bench: Bench, parties: NacosParties): Promise<Row[]> {
  if (!isSelected(bench.only, 'grpc-register')) return []
  return await duel(bench, parties, {
    measure: 'new registration by gRPC',
    callsMax: SERVICES,
    messageOf: (client, n) =>
      payload(
        'InstanceRequest',
        naming(serviceOf(n), instanceFields(filled('{ip}', client), FIRST_BUILD)),
      ),
    instancesOf: ({ count }) => count / SERVICES + 1,
  })
}

interface Load {
  readonly measure: string
  /** For each connection in a turn. */
  readonly callsMax: number
  /** No two connections of a run have the same number. */
  readonly messageOf: (client: number, n: number) => Buffer
  /** The least number of instances in the first service after a turn. */
  readonly instancesOf: (party: Party) => number
}

function duel(bench: Bench, parties: NacosParties, load: Load): Promise<Row[]> {
  const { measure } = load
  bench.note(measure)
  const rivals = [{ name: parties.peer, target: TARGET, side: sideOf(parties.theirs, load) }]
  return compare(bench, { measure, ours: sideOf(parties.ours, load), rivals })
}

function sideOf(party: NacosParty, { callsMax, messageOf, instancesOf }: Load): CountingSide {
  let turns = 0
  const run = async (seconds: number): Promise<number> => {
    using clients = new NacosClients()
    await clients.open(party.grpcPort, CONNECTIONS)
    const firstClient = turns++ * CONNECTIONS
    const sinceMs = systemClock.monotonicMs()
    const passed = (): number => (systemClock.monotonicMs() - sinceMs) / 1_000
    let calls = 0
    const caller = async (_: unknown, client: number): Promise<void> => {
      const first = Math.floor((client * SERVICES) / CONNECTIONS)
      for (let n = 0; n < callsMax && passed() < seconds; n += 1, calls += 1) {
        await clients.call(client, messageOf(firstClient + client, first + n))
      }
    }
    await clients.unlessFailed(Promise.all(Array.from({ length: CONNECTIONS }, caller)))
    const rate = calls / passed()
    const list = String(await clients.unlessFailed(clients.call(0, queryOf(0))))
    invariant(occurrences(list, FIRST_BUILD) >= instancesOf(party), `A list is wrong: ${list}`)
    side.requests += calls
    return rate
  }
  const side = {
    pid: party.pid,
    run,
    requests: 0,
    warmUpSeconds: WARM_UP_SECONDS,
    quietMs: QUIET_MS,
  }
  return side
}

/** The time from the request of a change until the last subscriber has it, and the size of a subscriber. */
export async function subscribers(bench: Bench, parties: NacosParties): Promise<Row[]> {
  if (!isSelected(bench.only, 'subscribers')) return []
  const count = SUBSCRIBERS * (bench.quick ? QUICK_SHARE : 1)
  const ours = await subscribersAt(parties.ours, count, bench.rounds)
  const theirs = await subscribersAt(parties.theirs, count, bench.rounds)
  const [ourMs, theirMs] = [median(ours.timesMs), median(theirs.timesMs)]
  return [
    {
      measure: `until ${count} subscribers have a change`,
      ...beside(milliseconds(ourMs), parties.peer, theirMs),
      targets: [{ text: `≤ ${parties.peer}`, isMet: ourMs <= theirMs }],
      details: { ours: ours.timesMs.join(' '), theirs: theirs.timesMs.join(' ') },
    },
    {
      measure: 'resident memory of a connection with a subscription',
      ...beside({ value: ours.eachKiB, unit: ' KiB' }, parties.peer, theirs.eachKiB),
      ...atMost(ours.eachKiB, CONNECTION_MAX_KIB, ' KiB'),
      details: {},
    },
  ]
}

async function subscribersAt(
  party: NacosParty,
  count: number,
  rounds: number,
): Promise<{ timesMs: number[]; eachKiB: number }> {
  const beforeMiB = residentMiB(party.pid)
  const subscription = naming(serviceOf(INSTANCE), { subscribe: true, clusters: '' })
  using clients = new NacosClients()
  await clients.open(party.grpcPort, count, payload('SubscribeServiceRequest', subscription))
  const timesMs: number[] = []
  for (let round = 0; round < WARM_UP_CHANGES + rounds; round += 1) {
    await sleep(SETTLE_MS)
    const build = `change-${round}`
    clients.pushed = []
    const sentAtMs = systemClock.monotonicMs()
    await ask(party, registration(build), INSTANCE)
    const lastMs = await clients.unlessFailed(
      until(`all subscribers have ${build}`, () => lastWith(clients, build, count)),
    )
    timesMs.push(Math.round(lastMs - sentAtMs))
  }
  const eachKiB = ((residentMiB(party.pid) - beforeMiB) * 1_024) / count
  clients[Symbol.dispose]()
  await ask(party, registration(FIRST_BUILD), INSTANCE)
  await untilIdle(party.pid)
  return { timesMs: timesMs.slice(WARM_UP_CHANGES), eachKiB }
}

/** Pushes are searched only when there are enough, so that this does not delay the others. */
function lastWith({ pushed }: NacosClients, text: string, count: number): number | undefined {
  if (pushed.length < count) return undefined
  const first = new Map<number, number>()
  for (const { client, atMs, message } of pushed) {
    if (!first.has(client) && message.includes(text)) first.set(client, atMs)
  }
  return first.size === count ? Math.max(...first.values()) : undefined
}
