/**
 * The protocol of Consul, beside a real server with the same instances on the same core.
 *
 * An agent of Consul looks at all its services in each call, and is made for those of one machine. So
 * it gets only a few, and the others are in the catalog. A node is the agent of all its clients.
 *
 * @module
 */

import { ask, type Server } from '../clients/contest.ts'
import { SERVICES } from '../clients/requests.ts'
import { ourNode } from '../suite/measures.ts'
import { isSelected, MEASURED_CORE } from '../suite/scenario.ts'
import type { Bench, Row, Scenario } from '../suite/scenario.ts'
import { CONSUL_ADVICE, consulVersion, startConsul } from '../tools/consul.ts'
import { agentRegistration, catalogRegistration, GET_KEY, HEALTH } from './consul-requests.ts'
import { PASS, PUT_KEY, SERVICE_NAMES, VALUE } from './consul-requests.ts'
import { askEach, fight, instancesIn, occurrences, READ_TARGET, WRITE_TARGET } from './duel.ts'
import { CHANGED_BUILD, FIRST_BUILD, type Duel, type Party } from './duel.ts'

const AT_THE_AGENT = 10

const AGENT_WRITES: readonly Duel[] = [
  {
    name: 'pass',
    measure: '`agent/check/pass`',
    request: PASS,
    target: WRITE_TARGET,
    isRight: ({ status }) => status === 200,
  },
  {
    name: 'register-agent',
    measure: '`agent/service/register`, with a change',
    request: agentRegistration('{trace}'),
    target: WRITE_TARGET,
    isRight: ({ status }) => status === 200,
    hasWorked: (server) => hasNewBuild(server, AT_THE_AGENT - 1),
  },
]

const CATALOG_WRITE: Duel = {
  name: 'register-catalog',
  measure: '`catalog/register`, with a change',
  request: catalogRegistration('{trace}'),
  target: WRITE_TARGET,
  isRight: ({ text }) => text.trim() === 'true',
  hasWorked: (server) => hasNewBuild(server, AT_THE_AGENT),
}

export const consulScenarios: readonly Scenario[] = [
  {
    name: 'calls',
    about: 'the calls of the client for Go, beside Consul',
    parts: [...readsOf(0), ...AGENT_WRITES, CATALOG_WRITE].map(({ name }) => name),
    run: calls,
  },
]

async function calls(bench: Bench): Promise<Row[]> {
  const version = await consulVersion()
  if (version === undefined) throw new Error(CONSUL_ADVICE)
  bench.note(`Consul ${version}`)
  const count = instancesIn(bench)
  await using consul = await startConsul(MEASURED_CORE)
  const theirs = { url: consul.url, pid: consul.pid, count }
  await askEach({ ...theirs, count: AT_THE_AGENT }, agentRegistration(FIRST_BUILD))
  await askEach(theirs, catalogRegistration(FIRST_BUILD), AT_THE_AGENT)
  return [...(await withAgent(bench, theirs)), ...(await withCatalog(bench, theirs))]
}

async function withAgent(bench: Bench, theirs: Party): Promise<Row[]> {
  await using node = await ourNode(bench, { collects: false })
  const ours = { url: node.url, pid: node.pid, count: theirs.count }
  await askEach(ours, agentRegistration(FIRST_BUILD))
  for (const party of [ours, theirs]) await askEach({ ...party, count: SERVICES }, PUT_KEY)
  const rows: Row[] = []
  for (const duel of readsOf(ours.count / SERVICES)) {
    rows.push(...(await fight(bench, { ours, theirs, peer: 'Consul' }, duel)))
  }
  const agent = { ...theirs, count: AT_THE_AGENT }
  for (const duel of AGENT_WRITES) {
    rows.push(...(await fight(bench, { ours, theirs: agent, peer: 'Consul' }, duel)))
  }
  return rows
}

async function withCatalog(bench: Bench, theirs: Party): Promise<Row[]> {
  if (!isSelected(bench.only, CATALOG_WRITE.name)) return []
  await using node = await ourNode(bench, { collects: false })
  const ours = { url: node.url, pid: node.pid, count: theirs.count }
  await askEach(ours, catalogRegistration(FIRST_BUILD))
  return await fight(bench, { ours, theirs, peer: 'Consul' }, CATALOG_WRITE)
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

/** Whether an instance of the service of instance `n` has been registered again. */
async function hasNewBuild(server: Server, n: number): Promise<boolean> {
  return CHANGED_BUILD.test((await ask(server, HEALTH, n)).text)
}
