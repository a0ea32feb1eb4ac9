/**
 * The principals of the access file as operators see them, and the dates of their tokens.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Field, nullable, Optional } from '../schemas.ts'
import { Identity } from './whoami.ts'

const time = (description: string) => Field.Integer(`${description}, in epoch milliseconds.`)

const sighting = (description: string) =>
  Optional.Object(
    {
      at: time('The time of the request by the clock of `node`'),
      node: Type.String(),
      address: Optional.String('The IP address of the client.'),
    },
    description,
  )

export const TokenView = Type.Object({
  id: Field.String("The first six digits of the token's hash."),
  name: Optional.String(),
  expiresAt: Type.Optional(time('When the token expires')),
  state: Type.Enum(['valid', 'expiring', 'expired'], {
    description: '`expiring`: the token expires within 14 days.',
  }),
  lastUse: sighting(
    'The latest use of the token on any node. An open watch counts as a current use.',
  ),
  lastRefusal: sighting('The latest request that sent the token after it had expired.'),
  unusedSince: Type.Optional(
    time(
      'Only if there is no `lastUse` and all nodes have answered: the time since which every node has been recording the uses of this token',
    ),
  ),
})
export type TokenView = Static<typeof TokenView>

export const PrincipalView = Type.Object({
  name: Type.String(),
  rules: Identity.properties.rules,
  tokens: Type.Array(TokenView),
  certificates: Type.Array(Type.String()),
  networks: Type.Array(Type.String()),
  claims: Type.Array(Type.Record(Type.String(), Type.String()), {
    description:
      'Each entry has `issuer` and the claims that a token must match. The path of a nested claim is joined with dots.',
  }),
  limits: Identity.properties.limits,
  shares: Identity.properties.shares,
})
export type PrincipalView = Static<typeof PrincipalView>

export const PrincipalList = Type.Object({
  principals: Type.Array(PrincipalView, {
    description: 'Sorted by name. Empty without an access file.',
  }),
  nowMs: time('The wall clock of the node'),
  nodes: Type.Array(
    Type.Object({
      id: Type.String(),
      failure: Optional.String('Why this node has not answered.'),
    }),
  ),
  complete: Field.Boolean('Whether `caveats` is empty.'),
  caveats: Field.Array(Type.String(), 'Sentences that say which tokens or uses may be missing.'),
})
export type PrincipalList = Static<typeof PrincipalList>

export const PrincipalPage = Type.Object({
  ...PrincipalList.properties,
  next: nullable(Type.String(), { description: 'The cursor of the next page.' }),
})
