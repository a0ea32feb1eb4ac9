/**
 * Who a caller is, and where people can sign in.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Field, nullable, Optional } from '../schemas.ts'
import { LimitUse, Shares } from './principal-limits.ts'
import { AREAS, LEVELS } from './rights.ts'
import { SUBJECT_FIELDS } from './subject.ts'

const Rule = Type.Object({
  principal: Optional.String(
    'The principal that has this rule. Only present with several `principals`, whose rules are evaluated separately.',
  ),
  policy: Field.String('The name of the policy that has this rule.'),
  area: Type.Enum([...AREAS]),
  prefix: Type.String(),
  env: Optional.String('Absent if the rule applies to every env.'),
  may: Type.Enum([...LEVELS]),
})

export const Identity = Type.Object({
  principal: Type.String(),
  principals: Optional.Array(
    Type.String(),
    "All principals that match the caller's token, if it is the token of an issuer.",
  ),
  ...SUBJECT_FIELDS,
  expiresAt: Optional.Integer('When the credentials expire, in epoch milliseconds.'),
  by: Type.Enum(['token', 'certificate', 'network', 'secret', 'nothing'], {
    description: 'What identified the principal. `secret` means that the caller is another node.',
  }),
  address: nullable(Type.String(), 'The IP address of the client, as the node sees it.'),
  env: Optional.String('The default env of requests to this node.'),
  allRights: Field.Boolean('Whether every call is allowed.'),
  rules: Type.Array(Rule),
  limits: Optional.Array(LimitUse, { description: 'Absent if the principal has no limits.' }),
  shares: Shares,
})
export type Identity = Static<typeof Identity>

const SignInIssuer = Type.Object({
  name: Field.String('The name of the issuer in the access file.'),
  url: Field.String('The base URL for OpenID Connect discovery.'),
  client: Field.String('The id of a public OAuth client, which has no secret.'),
  audiences: Type.Array(Type.String(), {
    description: 'The `aud` claim of a token must contain one of these audiences.',
  }),
  scope: Optional.String('The scopes to request, if the access file names them.'),
})
export type SignInIssuer = Static<typeof SignInIssuer>

export const SignInIssuers = Type.Object({
  issuers: Type.Array(SignInIssuer),
  needsToken: Optional.Boolean(
    'Present if the request has no token, and other routes would refuse it.',
  ),
})
export type SignInIssuers = Static<typeof SignInIssuers>
