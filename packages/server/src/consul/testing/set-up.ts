/**
 * Consul's model on real planes, with an audit log, and callers with different rights.
 *
 * @module
 */

import { start } from '@rollcall/runtime'
import { AnswerCache } from '../../fronts/shared/answers/answer-cache.ts'
import { PollWaits } from '../../fronts/shared/poll-waits.ts'
import { Readiness } from '../../http/readiness.ts'
import { Waiters } from '../../http/waiters.ts'
import { CALLERS } from '../../security/index.ts'
import { accessText } from '../../testing/security/access.ts'
import { callersOf, timeAndInstancesOf } from '../../testing/protocols/consul-agent-harness.ts'
import { memoryAudit } from '../../testing/security/memory-audit.ts'
import { scriptedTargets } from '../../testing/instances/persistent-harness.ts'
import { setUpPlanes } from '../../testing/planes-harness.ts'
import { recordingLog } from '../../testing/observers/recording-log.ts'
import { Sightings } from '../../bridges/machines/presence/sightings.ts'
import { ConsulModel } from '../consul-model.ts'
import type { ConsulModelOptions } from '../parts.ts'
import { registrationIn } from '../registration.ts'
import { frontOf } from './front.ts'

export const [A, B] = ['10.1.0.1', '10.1.0.2']
export const NODES = 'infra.consul-node'
export const ORDERS = { Name: 'orders', Port: 80 }
export const TTL = { TTL: '1h', Status: 'passing' }

const writes = (prefix: string) => ({ area: 'services', prefix, may: 'write' }) as const
const KEYS = { area: 'keys', prefix: '', may: 'write' } as const
const ACCESS = accessText({
  all: [writes(''), KEYS],
  ops: [writes(NODES), writes('orders')],
  orders: [writes('orders'), KEYS],
  pay: [writes('pay'), KEYS],
  /** Writes `pay`, and reads all services. */
  curious: [writes('pay'), { area: 'services', prefix: '', may: 'read' }],
  reader: [{ area: 'services', prefix: '', may: 'read' }],
  nodes: [writes(NODES)],
  keys: [KEYS],
  most: [writes(''), { area: 'services', prefix: 'secret', may: 'none' }],
})

export async function setUp(more: Partial<ConsulModelOptions> = {}) {
  const [audit, { log, lines }, targets] = [memoryAudit(), recordingLog(), scriptedTargets()]
  const t = await setUpPlanes({
    access: ACCESS,
    auditLog: audit,
    log,
    persistent: { prober: targets },
  })
  const { plane, clock, persistent } = t
  const readiness = new Readiness()
  const consul = new ConsulModel({
    instances: plane,
    catalog: t.catalog.catalog,
    persistent,
    sightings: new Sightings({ plane, onAppeared: () => {} }),
    nodes: { live: [{ id: plane.place.node, machine: 'here', isStale: false }] },
    isHearing: () => readiness.isReady,
    isSilent: () => Promise.resolve(true),
    clock,
    log,
    ...more,
  })
  const operationsAs = (principal: string, address?: string) => {
    const { rights } = t.accessFile?.current.principals.get(principal) ?? CALLERS.anonymous
    return t.operationsOf({ principal, by: 'token', rights, address })
  }
  const waits = new PollWaits({ clock, waiters: new Waiters(1), order: { waiting: 0 } })
  const answers = new AnswerCache(clock)
  const from = callersOf(await frontOf({ consul, readiness, answers, waits, clock, operationsAs }))
  const by = (principal: string, address = A, headers = {}) =>
    from(address, { 'x-consul-token': principal, ...headers })
  const instances = (service: string) => [...plane.snapshot({ env: 'default', service }).own]
  t.cluster.hidesOthers = true
  const running = [start(persistent), start(plane), start(consul)]
  return {
    ...t,
    ...timeAndInstancesOf(t),
    targets,
    readiness,
    consul,
    operationsAs,
    by,
    a: by('all'),
    async [Symbol.asyncDispose]() {
      for (const part of running) await part[Symbol.asyncDispose]()
      await t[Symbol.asyncDispose]()
    },
    logged: (message: string) => lines.filter((line) => line.includes(message)),
    /** Returns the audit lines since the last call. */
    audited: () => audit.lines.splice(0),
    /** The stored records of a service, in the order of their first registration. */
    records: (service = 'orders') =>
      instances(service).map(({ record }) => registrationIn(record.content.foreign)),
    metadata: (service = 'orders') => instances(service)[0]?.record.content.metadata,
    sessions: () => [...t.catalog.catalog.sessions.list()].map((one) => one?.name).sort(),
    /** Starts Rollcall's agent on a machine, and returns a function that stops it. */
    machine(id: string, addresses = A, others = {}) {
      const ref = { env: 'default', service: 'infra.machine', id }
      const facts = { addresses: [], tags: ['agent'], ttlMs: 86_400_000, metadata: { addresses } }
      t.plane.register({ ref, facts: { ...facts, ...others } })
      return () => t.plane.cancel(ref)
    },
  }
}
