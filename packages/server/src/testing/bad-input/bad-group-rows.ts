/**
 * Requests that the routes of worker groups must reject, besides the common ones. The test replaces
 * the lease, the membership and the token of valid calls with real ones.
 *
 * @module
 */

import type { ErrorCode } from '@rollcall/protocol'
import {
  badFreshness,
  badKeeping,
  badLine as bad,
  badNumbers,
  badPages,
  type Row,
} from './bad-common-rows.ts'

const BASE = '/registry/v1/groups'
const GROUP = `${BASE}/{name}`
const MEMBER = `${GROUP}/members/{member}`
const CHECKPOINT = `${GROUP}/shards/{shard}/checkpoint`
const AT = `${BASE}/g`
const report = { inc: 7, sequence: 1, generation: 0, stopping: [] }
const source = { count: 3 }

const badBody = (body: object, code: ErrorCode = 'invalid_argument'): Row => ({
  what: `the body ${JSON.stringify(body).slice(0, 80)}`,
  code,
  body,
})
const unknownGroup = (line: string, body?: object): Row => ({
  what: 'an unknown group',
  code: 'group_not_found',
  line,
  ...(body && { body }),
})

const badMembers = (more: object): Row[] => [
  badBody({ ...more, weight: 0 }),
  badBody({ ...more, weight: 1_001 }, 'limit_exceeded'),
  badBody({ ...more, capacity: -1 }),
  badBody({ ...more, capacity: 1_001 }, 'limit_exceeded'),
  badBody({ ...more, state: 'idle' }),
  badBody({ ...more, labels: { site: 1 } }),
  badBody({ ...more, labels: { site: 'x'.repeat(129) } }, 'limit_exceeded'),
]

export const GROUP_ROWS: Readonly<Record<string, readonly Row[]>> = {
  [`PUT ${GROUP}`]: [
    ...badKeeping(),
    ...badNumbers('ifRevision', `PUT ${AT}?`),
    bad('a revision that it does not have', `PUT ${AT}?ifRevision=7`, 'revision_conflict'),
    badBody({ source: {} }),
    badBody({ source: { count: -1 } }),
    badBody({ source: { count: 20_001 } }, 'limit_exceeded'),
    badBody({ source: { count: 1, service: 'web' } }),
    badBody({ source: { shards: [{ id: '' }] } }),
    badBody({ source: { shards: [{ id: 'a' }, { id: 'a' }] } }),
    badBody({ source: { shards: [{ id: 'x'.repeat(257) }] } }, 'limit_exceeded'),
    badBody({ source: { shards: [{ id: 'a', payload: '"'.repeat(129) }] } }, 'limit_exceeded'),
    badBody({ source, debounceMs: 60_001 }, 'limit_exceeded'),
    badBody({ source, graceMs: -1 }),
    badBody({ source, elastic: { shardsPerMember: 0, min: 1, max: 2 } }),
    badBody({ source, elastic: { shardsPerMember: 1, min: 3, max: 2 } }),
    badBody({ source, elastic: { shardsPerMember: 1, min: 1, max: 1_001 } }, 'limit_exceeded'),
  ],
  [`GET ${GROUP}`]: [unknownGroup(`GET ${AT}`), ...badFreshness(`GET ${AT}`)],
  [`GET ${BASE}`]: [...badPages(`GET ${BASE}?`), ...badFreshness(`GET ${BASE}`)],
  [`GET ${GROUP}/shards`]: [
    unknownGroup(`GET ${AT}/shards`),
    bad('unassigned "yes"', `GET ${AT}/shards?unassigned=yes`),
    ...badFreshness(`GET ${AT}/shards`),
  ],
  [`DELETE ${GROUP}`]: [unknownGroup(`DELETE ${AT}`), bad('force "yes"', `DELETE ${AT}?force=yes`)],
  [`PUT ${MEMBER}`]: [
    ...badKeeping(),
    badBody({ lease: 0 }),
    badBody({ lease: 7 }, 'lease_lost'),
    ...badMembers({ lease: 7 }),
  ],
  [`PATCH ${MEMBER}`]: [unknownGroup(`PATCH ${AT}/members/m`, { weight: 2 })],
  [`DELETE ${MEMBER}`]: [
    bad('no inc', `DELETE ${AT}/members/m`),
    ...badNumbers('inc', `DELETE ${AT}/members/m?`),
    bad('returns "yes"', `DELETE ${AT}/members/m?inc=1&returns=yes`),
  ],
  [`GET ${MEMBER}/assignment`]: [
    bad('no inc', `GET ${AT}/members/m/assignment`),
    ...badNumbers('after', `GET ${AT}/members/m/assignment?inc=1&`),
    bad('wait "30x"', `GET ${AT}/members/m/assignment?inc=1&wait=30x`),
    unknownGroup(`GET ${AT}/members/m/assignment?inc=1`),
  ],
  [`POST ${MEMBER}/ack`]: [badBody({ inc: 1 }), badBody({ inc: 1, generation: -1 })],
  [`PUT ${MEMBER}/report`]: [
    badBody({ inc: 1 }),
    badBody({ ...report, inc: 1, sequence: -1 }),
    badBody({ stopping: ['x'.repeat(257)], inc: 1, sequence: 1, generation: 0 }, 'limit_exceeded'),
    badBody({ failures: [{ shard: '0', error: 'x'.repeat(301) }], ...report, inc: 1 }),
    badBody({ failures: Array.from({ length: 21 }, () => ({ shard: '0', error: '' })), ...report }),
  ],
  [`PUT ${CHECKPOINT}`]: [
    badBody({ member: 'm', inc: 1, token: 1 }),
    badBody({ member: 'm', inc: 1, token: 1, dataBase64: '*' }),
    badBody({ member: 'm', inc: 1, token: 1, dataBase64: 'dg==' }, 'group_not_found'),
  ],
  [`GET ${CHECKPOINT}`]: [
    unknownGroup(`GET ${AT}/shards/0/checkpoint`),
    ...badFreshness(`GET ${AT}/shards/0/checkpoint`),
  ],
}
