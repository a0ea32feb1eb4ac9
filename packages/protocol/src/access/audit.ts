/**
 * The lines of the audit log, and the query for recent ones.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { nullable, Optional } from '../schemas.ts'
import { SUBJECT_FIELDS } from './subject.ts'

export const AUDIT_LINES_MAX = 10_000

const text = (description: string) => Optional.String({ description })

export const AuditLine = Type.Object({
  time: Type.String({ description: 'The time of the result, in ISO 8601 and UTC.' }),
  node: Type.String({ description: 'The node that wrote the line.' }),
  principal: Type.String(),
  by: Type.String({ description: 'What identified the principal, such as `token`.' }),
  ...SUBJECT_FIELDS,
  token: text('The name of the token in the access file.'),
  address: text('The IP address of the client.'),
  operation: Type.String({ description: 'Such as `catalog.kv.put`, or a method and a route.' }),
  name: text('The service, key, namespace, lock, group or node.'),
  env: text('The env of a service.'),
  type: text('The type of a resource, or the check of a report.'),
  id: text('The instance, resource, lease, candidate or worker.'),
  to: text('The target of a move, a copy or a rename.'),
  action: text('What an operation with several effects did.'),
  needs: text('The missing right, such as `keys:write`.'),
  origin: text('The site of a refused page.'),
  via: text('The zone and the node that forwarded the write.'),
  result: Type.String({ description: '`ok`, or the code of the error.' }),
  repeated: Optional.Integer({
    description: 'The line stands for so many requests of the last minute.',
  }),
})
export type AuditLine = Static<typeof AuditLine>

export const AuditAnswer = Type.Object({
  lines: Type.Array(AuditLine, { description: 'The newest matching lines, oldest first.' }),
})

export interface AuditQuery {
  readonly principal?: string | undefined
  /** Matches lines whose `name` or `to` starts with this text. */
  readonly name?: string | undefined
  /** Default: 100. */
  readonly limit?: number | undefined
}

/** The areas in which one name has lines of its own. */
export const AUDIT_AREAS = ['services', 'keys', 'namespaces'] as const

export type AuditArea = (typeof AUDIT_AREAS)[number]

/** A line must match all that is given. */
export interface AuditFilter extends Omit<AuditQuery, 'limit'> {
  /** A part of `principal`, `subject`, `user` or `token`, in any letter case. */
  readonly person?: string | undefined
  /** Makes `name` the whole name of one service, key or namespace. */
  readonly area?: AuditArea | undefined
  readonly env?: string | undefined
  /** Epoch milliseconds. Both ends are included. */
  readonly since?: number | undefined
  readonly until?: number | undefined
  /** Only refusals: the results `unauthenticated` and `forbidden`. */
  readonly refused?: boolean | undefined
}

export interface ClusterAuditQuery extends AuditFilter {
  /** Default: 100. */
  readonly limit?: number | undefined
  readonly cursor?: string | undefined
}

export const AuditPage = Type.Object({
  lines: Type.Array(AuditLine, { description: 'Newest first.' }),
  next: nullable(Type.String(), { description: 'The cursor of the older lines.' }),
  nodes: Type.Array(
    Type.Object({ id: Type.String(), failure: text('Why its lines are missing.') }),
    { description: 'Later pages omit the nodes that have no more lines.' },
  ),
  complete: Type.Boolean({ description: 'Whether no node has a `failure`.' }),
})
export type AuditPage = Static<typeof AuditPage>
