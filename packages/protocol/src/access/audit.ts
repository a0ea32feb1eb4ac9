/**
 * The lines of the audit log, and the query for recent ones.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Field, nullable, Optional } from '../schemas.ts'
import { SUBJECT_FIELDS } from './subject.ts'

export const AUDIT_LINES_MAX = 10_000

export const AuditLine = Type.Object({
  time: Field.String('The time of the result, in ISO 8601 and UTC.'),
  node: Field.String('The node that wrote the line.'),
  principal: Type.String(),
  by: Field.String('What identified the principal, such as `token`.'),
  ...SUBJECT_FIELDS,
  token: Optional.String('The name of the token in the access file.'),
  address: Optional.String('The IP address of the client.'),
  operation: Field.String(
    'The operation, such as `catalog.kv.put`, or an HTTP method and a route.',
  ),
  name: Optional.String('The service, key, namespace, lock, group or node.'),
  env: Optional.String('The env of a service.'),
  type: Optional.String(
    'The type of a resource, the kind of a Sentinel rule, or the check whose result a client reports.',
  ),
  id: Optional.String('The instance, resource, lease, candidate or worker.'),
  key: Optional.String('The primary key of a resource, such as a hostname.'),
  to: Optional.String('The target of a move, a copy or a rename.'),
  action: Optional.String('What exactly was done, if the operation can have several effects.'),
  needs: Optional.String('The missing right, such as `keys:write`.'),
  origin: Optional.String('In a refusal: the site of the web page that sent the request.'),
  via: Optional.String('The site and the node that forwarded the write.'),
  result: Field.String('`ok`, or the code of the error.'),
  repeated: Optional.Integer(
    'The number of further identical requests in the last minute that this line summarises.',
  ),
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

/** The areas in which the audit log can be filtered by one exact name. */
export const AUDIT_AREAS = ['services', 'keys', 'namespaces'] as const

export type AuditArea = (typeof AUDIT_AREAS)[number]

/** A filter for audit lines. A line must match every field that is set. */
export interface AuditFilter extends Omit<AuditQuery, 'limit'> {
  /**
   * Matches lines whose `principal`, `subject`, `user` or `token` contains this text, ignoring
   * case.
   */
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
  next: nullable(Type.String(), {
    description: 'The cursor of the next page, which has older lines.',
  }),
  nodes: Type.Array(
    Type.Object({
      id: Type.String(),
      failure: Optional.String("Why this node's lines are missing."),
    }),
    {
      description:
        'The nodes that were queried. Later pages omit the nodes that have no more lines.',
    },
  ),
  complete: Field.Boolean('Whether no node has a `failure`.'),
})
export type AuditPage = Static<typeof AuditPage>
