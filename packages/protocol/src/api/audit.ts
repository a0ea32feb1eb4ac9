import { AUDIT_AREAS, AUDIT_LINES_MAX, AuditAnswer, AuditPage } from '../access/audit.ts'
import { LIMITS, PAGE_MAX } from '../limits.ts'
import { Optional } from '../schemas.ts'
import { Name } from '../services/instance.ts'
import type { Routes } from './route.ts'

/** The end of the year 9999, after which ISO 8601 needs more digits. */
const TIME_MAX_MS = 253_402_300_799_999

const text = (maxLength: number, description: string) =>
  Optional.String({ minLength: 1, maxLength, description })
const time = (description: string) =>
  Optional.Integer({ minimum: 0, maximum: TIME_MAX_MS, description })
const limit = (maximum: number) =>
  Optional.Integer({ minimum: 1, maximum, description: 'Default 100 lines.' })

const principal = text(128, 'Only lines of this principal.')
const name = Optional.String({
  maxLength: LIMITS.kvKeyMaxBytes,
  description: 'Only lines whose `name` or `to` starts with this text.',
})

export const AUDIT_ROUTES = {
  'GET /cluster/audit': {
    id: 'searchAuditLogs',
    summary: 'Changes and refusals on all nodes of the cluster',
    description:
      'The node queries all other nodes, and names the nodes whose lines are missing. If no node writes its audit log to a file, the request returns `precondition_failed`.',
    needs: 'read operator',
    query: {
      person: text(
        512,
        'Only lines with this text in `principal`, `subject`, `user` or `token`, in any letter case.',
      ),
      principal,
      name,
      area: Optional.Enum([...AUDIT_AREAS], {
        description:
          'Only lines of this area. With `area`, `name` must match a whole name instead of a prefix.',
      }),
      env: Optional.String({ ...Name, description: 'Only lines with this env.' }),
      since: time('Only lines from this time on, in epoch milliseconds.'),
      until: time('Only lines up to this time, in epoch milliseconds.'),
      refused: Optional.Boolean('true: only lines with `unauthenticated` or `forbidden`.'),
      limit: limit(PAGE_MAX),
      cursor: text(8_192, 'The `next` of the previous page, which had the same filters.'),
    },
    answers: { 200: AuditPage },
    errors: ['precondition_failed'],
    example: { query: 'person=alice&name=config/&limit=20' },
  },
  'GET /audit': {
    id: 'readAuditLog',
    summary: 'Recent changes and refusals on this node',
    description:
      'If the node does not write its audit log to a file, the request returns `precondition_failed`.',
    needs: 'read operator',
    query: { principal, name, limit: limit(AUDIT_LINES_MAX) },
    answers: { 200: AuditAnswer },
    errors: ['precondition_failed'],
    example: { query: 'name=config/&limit=20' },
  },
} satisfies Routes
