/**
 * A node with an audit log, and callers of Consul's API with different rights.
 *
 * @module
 */

import { CALLERS } from '../../../security/index.ts'
import { setUpConsulAgent } from '../../../testing/consul-agent-harness.ts'
import { accessText, as } from '../../../testing/index.ts'
import { memoryAudit } from '../../../testing/memory-audit.ts'
import { recordingLog } from '../../../testing/recording-log.ts'
import { registrationIn } from '../registration.ts'

export const [A, B] = ['10.1.0.1', '10.1.0.2']
export const NODES = 'infra.consul-node'
export const ORDERS = { Name: 'orders', Port: 80 }
export const TTL = { TTL: '1h', Status: 'passing' }

const writes = (prefix: string) => ({ area: 'services', prefix, may: 'write' }) as const
const KEYS = { area: 'keys', prefix: '', may: 'write' } as const
const ACCESS = accessText({
  all: [writes(''), KEYS],
  other: [writes('')],
  orders: [writes('orders'), KEYS],
  pay: [writes('pay'), KEYS],
  /** Writes `pay`, and reads all services. */
  curious: [writes('pay'), { area: 'services', prefix: '', may: 'read' }],
  reader: [{ area: 'services', prefix: '', may: 'read' }],
  nodes: [writes(NODES)],
  keys: [KEYS],
})

export async function setUp() {
  const [audit, { log, lines }] = [memoryAudit(), recordingLog()]
  const t = await setUpConsulAgent({ access: ACCESS, auditLog: audit, log })
  const by = (principal: string, address = A, headers = {}) =>
    t.from(address, { ...as(principal).headers, ...headers })
  const instances = (service: string) => [...t.plane.snapshot({ env: 'default', service }).own]
  return {
    ...t,
    by,
    a: by('all'),
    operationsAs(principal: string) {
      const { rights } = t.accessFile?.current.principals.get(principal) ?? CALLERS.anonymous
      return t.operationsOf({ principal, by: 'token', rights, address: undefined })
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
    machine(id: string, addresses = A, hostname = '') {
      const ref = { env: 'default', service: 'infra.machine', id }
      const facts = { addresses: [], tags: ['agent'], ttlMs: 86_400_000, metadata: { addresses } }
      t.plane.register({ ref, facts: { ...facts, hostname } })
      return () => t.plane.cancel(ref)
    },
  }
}
