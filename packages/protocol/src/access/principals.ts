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
      at: time('By the clock of that node'),
      node: Type.String(),
      address: Optional.String('The IP address of the client.'),
    },
    description,
  )

export const TokenView = Type.Object({
  id: Field.String('The first six digits of its hash.'),
  name: Optional.String(),
  expiresAt: Type.Optional(time('From when it is refused')),
  state: Type.Enum(['valid', 'expiring', 'expired'], {
    description: '`expiring`: within 14 days.',
  }),
  lastUse: sighting('The latest on any node. An open watch counts as a use now.'),
  lastRefusal: sighting('The latest request with it after it has expired.'),
  unusedSince: Type.Optional(
    time('Only without `lastUse`, and if all nodes have answered: since when they all take notes'),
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
    description: 'Each has `issuer` and the claims. Dots join the path of a nested claim.',
  }),
  limits: Identity.properties.limits,
  shares: Identity.properties.shares,
})
export type PrincipalView = Static<typeof PrincipalView>

export const PrincipalList = Type.Object({
  principals: Type.Array(PrincipalView, { description: 'By name. Empty without an access file.' }),
  nowMs: time('The wall clock of the node'),
  nodes: Type.Array(
    Type.Object({
      id: Type.String(),
      failure: Optional.String('Why it has not answered.'),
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
