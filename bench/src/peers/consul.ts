/**
 * The protocol of Consul, beside a real server with the same instances on the same core.
 *
 * An agent of Consul looks at all its services in each call, and is made for those of one machine. So
 * it gets only a few, and the others are in the catalog, except in the row of its registrations.
 * A node is the agent of all its clients.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { ask, type Server } from '../clients/contest.ts'
import { filled, SERVICES } from '../clients/requests.ts'
import { leaveMeasuredCore, ourNode } from '../suite/measures.ts'
import {
  atMost,
  beside,
  isSelected,
  MEASURED_CORE,
  type Bench,
  type Row,
  type Scenario,
} from '../suite/scenario.ts'
import { settledMemory } from '../suite/settled-memory.ts'
import { CONSUL_ADVICE, consulVersion, startConsul, type Consul } from '../tools/consul.ts'
import { residentMiB } from '../tools/resident-memory.ts'
import {
  agentRegistration,
  catalogRegistration,
  DEREGISTER_NODE,
  GET_KEY,
  HEALTH,
  PASS,
  PUT_KEY,
  SERVICE_NAMES,
  VALUE,
} from './consul-requests.ts'
import { changeToWaiting, writeBesideWaits } from './consul-waits.ts'
import { readsInDeployment } from './deployment.ts'
import {
  askEach,
  fight,
  instancesIn,
  occurrences,
  READ_TARGET,
  WRITE_TARGET,
  FIRST_BUILD,
  residentBeside,
  type Duel,
  type Parties,
  type Party,
} from './duel.ts'

const AT_THE_AGENT = 10
const REGISTER_TARGET = 4
const RESIDENT_TARGET = 1.25
const REGISTRATION_MAX_KIB = 4
const AT_REST_AFTER_MS = 2_000
const MEMORY_LOOKS = 2
/** All clients have one address here. */
const MANY_CLIENTS = { limits: { http_max_conns_per_client: 20_000 } }
/** A long run registers more than a node accepts by default. */
const MANY_REGISTRATIONS = { ROLLCALL_LIMITS_PERSISTENT_MAX: '1000000' }

const AT_AGENT = agentRegistration(FIRST_BUILD)
const IN_CATALOG = catalogRegistration(FIRST_BUILD)
const DEPLOYMENT = { read: HEALTH, register: IN_CATALOG, cancel: DEREGISTER_NODE, check: HEALTH }

const PASSING: Duel = {
  name: 'pass',
  measure: '`agent/check/pass`',
  request: PASS,
  target: WRITE_TARGET,
  isRight: ({ status }) => status === 200,
}

const NEW = { isNew: true, target: REGISTER_TARGET, hasWorked: isListed }
const REGISTRATIONS: readonly Duel[] = [
  {
    ...NEW,
    name: 'register-catalog',
    measure: 'new registration with `catalog/register`',
    request: IN_CATALOG,
    isRight: ({ text }) => text.trim() === 'true',
  },
  {
    ...NEW,
    name: 'register-agent',
    measure: 'new registration with `agent/service/register`',
    request: AT_AGENT,
    isRight: ({ status }) => status === 200,
  },
]

export const consulScenarios: readonly Scenario[] = [
  {
    name: 'calls',
    about: 'the calls of the client for Go, beside Consul',
    parts: [...readsOf(0), PASSING].map(({ name }) => name),
    run: calls,
  },
  {
    name: 'in-use',
    about: 'memory, waiting clients and a rolling deployment, beside Consul',
    parts: ['memory', 'change', 'deployment', 'empty-waits'],
    run: inUse,
  },
  {
    name: 'one-by-one',
    about: 'memory just after registrations that were sent one at a time, beside Consul',
    run: oneByOne,
  },
  ...REGISTRATIONS.map((duel) => ({
    name: duel.name,
    about: `${duel.measure}, beside Consul`,
    run: (bench: Bench) => registering(bench, duel),
  })),
]

/** Starts Consul on the measured core, and moves this process to the other one. */
export async function realConsul(bench: Bench): Promise<Consul> {
  const version = await consulVersion()
  if (version === undefined) throw new Error(CONSUL_ADVICE)
  bench.note(`Consul ${version}`)
  leaveMeasuredCore()
  return await startConsul(MEASURED_CORE, MANY_CLIENTS)
}

function partiesOf(node: Server, consul: Server, count: number): Parties {
  const partyOf = ({ url, pid }: Server): Party => ({ url, pid, count })
  return { ours: partyOf(node), theirs: partyOf(consul), peer: 'Consul' }
}

async function calls(bench: Bench): Promise<Row[]> {
  await using consul = await realConsul(bench)
  await using node = await ourNode(bench, { collects: false })
  const parties = partiesOf(node, consul, instancesIn(bench))
  const { ours, theirs } = parties
  const agent = { ...theirs, count: AT_THE_AGENT }
  await askEach(agent, AT_AGENT)
  await askEach(theirs, IN_CATALOG, AT_THE_AGENT)
  await askEach(ours, AT_AGENT)
  for (const party of [ours, theirs]) await askEach({ ...party, count: SERVICES }, PUT_KEY)
  const rows: Row[] = []
  for (const duel of readsOf(ours.count / SERVICES))
    rows.push(...(await fight(bench, parties, duel)))
  return [...rows, ...(await fight(bench, { ...parties, theirs: agent }, PASSING))]
}

async function inUse(bench: Bench): Promise<Row[]> {
  await using consul = await realConsul(bench)
  await using node = await ourNode(bench, { collects: false })
  const parties = partiesOf(node, consul, instancesIn(bench))
  await askEach(parties.theirs, IN_CATALOG)
  const rows = await memory(bench, parties.theirs)
  await askEach(parties.ours, IN_CATALOG)
  return [
    ...rows,
    ...(await changeToWaiting(bench, parties)),
    ...(await readsInDeployment(bench, parties, DEPLOYMENT)),
    ...(await writeBesideWaits(bench, parties)),
  ]
}

/** A new node gets the instances that Consul has in its catalog, through each of the two calls. */
async function memory(bench: Bench, consul: Party): Promise<Row[]> {
  if (!isSelected(bench.only, 'memory')) return []
  const rows: Row[] = []
  for (const request of [IN_CATALOG, AT_AGENT]) {
    await using node = await ourNode(bench)
    const parties = partiesOf(node, consul, consul.count)
    const before = await settledMemory(node, MEMORY_LOOKS)
    await askEach(parties.ours, request)
    await sleep(AT_REST_AFTER_MS)
    const resident = residentBeside(parties, RESIDENT_TARGET)
    const after = await settledMemory(node, MEMORY_LOOKS)
    const eachKiB = (part: keyof typeof after) =>
      (after[part] - before[part]) / consul.count / 1_024
    rows.push(
      {
        measure: `memory of a registration with \`${request.path}\`, after a collection`,
        ...atMost(eachKiB('heap') + eachKiB('external'), REGISTRATION_MAX_KIB, ' KiB'),
        details: { externalKiB: eachKiB('external'), residentKiB: eachKiB('resident') },
      },
      { measure: `resident memory with ${consul.count} of \`${request.path}\``, ...resident },
    )
  }
  return rows
}

/** Each server is measured just after its own last registration. */
async function oneByOne(bench: Bench): Promise<Row[]> {
  await using consul = await realConsul(bench)
  await using node = await ourNode(bench, { collects: false })
  const count = instancesIn(bench)
  const filledMiB = async (server: Server): Promise<number> => {
    for (let n = 0; n < count; n += 1) await ask(server, IN_CATALOG, n)
    return residentMiB(server.pid)
  }
  const [their, our] = [await filledMiB(consul), await filledMiB(node)]
  const measure = `resident memory just after ${count} registrations, one at a time`
  return [
    { measure, ...beside({ value: our, unit: ' MiB' }, 'Consul', their), targets: [], details: {} },
  ]
}

/** Both servers start empty. */
async function registering(bench: Bench, duel: Duel): Promise<Row[]> {
  await using consul = await realConsul(bench)
  await using node = await ourNode(bench, { collects: false, env: MANY_REGISTRATIONS })
  return await fight(bench, partiesOf(node, consul, 1), duel)
}

function readsOf(instancesEach: number): Duel[] {
  return [
    {
      name: 'read-health',
      measure: '`health/service`',
      request: HEALTH,
      target: READ_TARGET,
      isRight: ({ text }) => occurrences(text, '"Service":"orders-999"') === instancesEach,
    },
    {
      name: 'read-services',
      measure: '`catalog/services`',
      request: SERVICE_NAMES,
      target: READ_TARGET,
      isRight: ({ text }) => occurrences(text, '":["v1"]') === SERVICES,
    },
    {
      name: 'read-key',
      measure: 'a key',
      request: GET_KEY,
      target: READ_TARGET,
      isRight: ({ text }) => text.includes(Buffer.from(VALUE).toString('base64')),
    },
  ]
}

async function isListed(server: Server, n: number): Promise<boolean> {
  return (await ask(server, HEALTH, n)).text.includes(filled('-{id}"', n))
}
