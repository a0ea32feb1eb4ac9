/**
 * One scenario for each protocol: the example of every route, and then its variants.
 *
 * @module
 */

import { join } from 'node:path'
import { API_BASE } from '@rollcall/protocol'
import { ROUTES } from '@rollcall/protocol/api'
import { NOT_A_CLUSTER } from '../../../../packages/server/src/testing/bad-input/bad-catalog-rows.ts'
import {
  DECLARED_CALLS,
  OTHER_CALLS,
} from '../../../../packages/server/src/testing/routes/every-route.ts'
import { lineOf } from '../../../../packages/server/src/testing/routes/sound-calls.ts'
import type { Request } from '../nodes/connections.ts'
import type { Scenario, Subject } from '../recording.ts'
import { Fixture } from './fixture.ts'
import { EUREKA_FORMAT_CALLS, GRPC_CALLS, OPEN_CALLS } from './more-examples.ts'
import { variantsOf, type Example } from './variants.ts'

/** A restore replaces the catalog, which the other examples need. */
const RESTORE = /^P.*\/restore$/

const OTHER_PATTERNS = {
  restores: RESTORE,
  'native waits': / \/registry\/v1\//,
  bilibili: / \/discovery\//,
  lodastack: / \/api\/v1\//,
  article: / \/api\//,
  raftd: / \/(?:key\/|lease\/|join)/,
  eureka: / \/eureka\//,
  'consul keys': / \/v1\/(?:kv|txn|session)/,
  'consul services': / \/v1\//,
  'nacos http': / \/nacos\//,
  'nacos grpc': /^GRPC /,
  sentinel: / \/(?:registry\/machine|app\/)/,
  'other routes': /./,
}

/** These need a cluster or a linked zone, so a single node refuses their examples. */
const NEEDS_OTHER_NODES = /^DELETE \/registry\/v1\/cluster\//

const DECLARED_QUERIES = new Map(
  [...ROUTES.values()].map(({ method, path, query = {} }) => {
    const parameters = 'properties' in query ? (query.properties as object) : query
    return [`${method} ${path}`, Object.keys(parameters)]
  }),
)

/** A call belongs to the first scenario whose pattern matches its name. */
function scenarioOf({ name }: Example, patterns: Record<string, RegExp>): string | undefined {
  return Object.entries(patterns).find(([, pattern]) => pattern.test(name))?.[0]
}

/** The examples of one part do not depend on those of another. */
const NATIVE_PATTERNS = {
  'native services': /\/v1\/(?:services|instances|machine|heartbeats|explain|prometheus)/,
  'native keys': /\/v1\/(?:kv|txn|leases|holders|held-keys|sessions)/,
  'native coordination': /\/v1\/(?:locks|elections|groups)/,
  'native resources': /\/v1\/(?:namespaces|types|resource|placements|search|agent-rules)/,
  'native operation': /./,
}

function nativeScenario(name: string): Scenario {
  const calls = DECLARED_CALLS.filter(
    (call) => !RESTORE.test(call.name) && scenarioOf(call, NATIVE_PATTERNS) === name,
  )
  return {
    name,
    async run(recording) {
      const machine = await recording.startSentinelMachine()
      const args = ['--audit-log', join(await recording.createFolder(), 'audit.log')]
      const node = await recording.startNode({ args, reachable: [machine.id] })
      if (calls.some((call) => call.name.includes('/sentinel/'))) {
        await node.send({ line: `POST ${machine.heartbeat('shop')}` })
        await node.until('the machine is stored', `GET ${API_BASE}/backup`, ({ body }) =>
          JSON.stringify(body).includes(machine.id),
        )
      }
      await runTable(node, calls)
    },
  }
}

const OTHERS: readonly Example[] = [
  ...OTHER_CALLS,
  ...DECLARED_CALLS.filter((call) => RESTORE.test(call.name)),
  ...EUREKA_FORMAT_CALLS,
  ...GRPC_CALLS,
  ...OPEN_CALLS,
]

function otherScenario(name: string): Scenario {
  const calls = OTHERS.filter((call) => scenarioOf(call, OTHER_PATTERNS) === name)
  return {
    name,
    async run(recording) {
      const node = await recording.startNode()
      await new Fixture(node).fillCatalog()
      await runTable(node, calls)
    },
  }
}

export const ROUTE_SCENARIOS: readonly Scenario[] = [
  ...Object.keys(NATIVE_PATTERNS).map(nativeScenario),
  ...Object.keys(OTHER_PATTERNS).map(otherScenario),
]

/** The examples succeed only in their order, so no variant may come between them in the first round. */
async function runTable(node: Subject, calls: readonly Example[]): Promise<void> {
  const fixture = new Fixture(node)
  for (const call of calls) {
    const prepared = await fixture.prepare(call)
    const [label, request] = [labelOf(call), requestOf(prepared)]
    const answer = await (mustSucceed(call)
      ? node.recordValid(label, request)
      : node.record(label, request))
    await fixture.finish(prepared, answer)
  }
  for (const call of calls) await runVariants(node, fixture, call)
}

/** Ends with the example itself, whose effect the variants of the next call need. */
async function runVariants(node: Subject, fixture: Fixture, call: Example): Promise<void> {
  const prepared = await fixture.prepare(call)
  const variants = variantsOf(prepared, DECLARED_QUERIES.get(call.name)).map(
    ({ what, change }) =>
      [`${labelOf(call)} [${what}]`, requestOf({ ...prepared, ...change })] as const,
  )
  if (call.name.startsWith('GET ') && call.may !== 'write') await node.recordAll(variants)
  else for (const [label, request] of variants) await node.record(label, request)
  const answer = await node.record(`${labelOf(call)} [again]`, requestOf(prepared))
  await fixture.finish(prepared, answer)
}

function mustSucceed({ name, outcome = 200 }: Example): boolean {
  return outcome < 400 && !NOT_A_CLUSTER.has(name) && !NEEDS_OTHER_NODES.test(name)
}

export function labelOf({ name, query }: Example): string {
  return query === undefined ? name : `${name}?${query}`
}

export function requestOf(call: Example): Request {
  const { name, body, headers } = call
  return { line: name.startsWith('GRPC ') ? name : lineOf(name, call), body, headers }
}
