/**
 * The lines of the audit log, and the query for recent ones.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { SUBJECT_FIELDS } from './subject.ts'

export const AUDIT_LINES_MAX = 10_000

const text = (description: string) => Type.Optional(Type.String({ description }))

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
  repeated: Type.Optional(
    Type.Integer({ description: 'The line stands for so many requests of the last minute.' }),
  ),
})
export type AuditLine = Static<typeof AuditLine>

export const AuditAnswer = Type.Object({
  lines: Type.Array(AuditLine, { description: 'The newest matching lines, oldest first.' }),
})
export type AuditAnswer = Static<typeof AuditAnswer>

export interface AuditQuery {
  readonly principal?: string | undefined
  /** Matches lines whose `name` or `to` starts with this text. */
  readonly name?: string | undefined
  /** Default: 100. */
  readonly limit?: number | undefined
}
