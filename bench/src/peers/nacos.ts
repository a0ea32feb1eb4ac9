/**
 * The protocol of Nacos, beside r-nacos with the same instances on the same core.
 *
 * @module
 */

import { freeNacosPorts } from '@rollcall/runtime/testing'
import { ask } from '../clients/contest.ts'
import { filled, SERVICES } from '../clients/requests.ts'
import { leaveMeasuredCore, ourNode } from '../suite/measures.ts'
import { MEASURED_CORE, type Bench, type Row, type Scenario } from '../suite/scenario.ts'
import { startRnacos } from '../tools/rnacos.ts'
import { askEach, fight, FIRST_BUILD, instancesIn, occurrences, type Duel } from './duel.ts'
import { queries, QUIET_MS, registrations, subscribers, type NacosParties } from './nacos-grpc.ts'
import { BEAT, LIST, registration } from './nacos-requests.ts'

const TARGETS = { query: 2, heartbeat: 2, register: 1.2 }

const HEARTBEAT: Duel = {
  name: 'http-heartbeat',
  measure: 'heartbeat by HTTP',
  request: BEAT,
  target: TARGETS.heartbeat,
  isRight: ({ text }) => text.includes('"code":10200'),
}

const REGISTER: Duel = {
  name: 'http-register',
  measure: 'new registration by HTTP',
  request: registration(FIRST_BUILD),
  isNew: true,
  quietMs: QUIET_MS,
  target: TARGETS.register,
  isRight: ({ text }) => text === 'ok',
  hasWorked: async (server, n) =>
    (await ask(server, LIST, n)).text.includes(filled('"port":{port}', n)),
}

export const nacosScenarios: readonly Scenario[] = [
  {
    name: 'subscribers',
    about: 'thousands of connections that subscribe to one service, beside r-nacos',
    run: (bench) => withServers(bench, (parties) => subscribers(bench, parties)),
  },
  {
    name: 'grpc',
    about: 'the calls of the client for Java 2.5, beside r-nacos',
    parts: ['grpc-query', 'grpc-register'],
    run: (bench) =>
      withServers(bench, async (parties) => [
        ...(await queries(bench, parties)),
        ...(await registrations(bench, parties)),
      ]),
  },
  {
    name: 'http',
    about: 'the calls of the client for Java 1.4, beside r-nacos',
    parts: ['http-query', HEARTBEAT.name, REGISTER.name],
    run: (bench) => withServers(bench, (parties) => overHttp(bench, parties)),
  },
]

async function overHttp(bench: Bench, parties: NacosParties): Promise<Row[]> {
  const query: Duel = {
    name: 'http-query',
    measure: 'query by HTTP',
    request: LIST,
    target: TARGETS.query,
    isRight: ({ text }) => occurrences(text, FIRST_BUILD) === parties.ours.count / SERVICES,
  }
  return [
    ...(await fight(bench, parties, query)),
    ...(await fight(bench, parties, HEARTBEAT)),
    // Last, since it leaves the servers with different instances.
    ...(await fight(bench, parties, REGISTER)),
  ]
}

async function withServers(
  bench: Bench,
  measure: (parties: NacosParties) => Promise<Row[]>,
): Promise<Row[]> {
  leaveMeasuredCore()
  const count = instancesIn(bench)
  await using rnacos = await startRnacos(MEASURED_CORE)
  const { http, grpc } = await freeNacosPorts()
  await using node = await ourNode(bench, {
    collects: false,
    http: `127.0.0.1:${http}`,
    args: ['--nacos-grpc', `127.0.0.1:${grpc}`],
  })
  const ours = { url: node.url, pid: node.pid, grpcPort: grpc, count }
  const theirs = { url: rnacos.url, pid: rnacos.pid, grpcPort: rnacos.grpcPort, count }
  for (const party of [ours, theirs]) await askEach(party, registration(FIRST_BUILD))
  return await measure({ ours, theirs, peer: rnacos.name })
}
