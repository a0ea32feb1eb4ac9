/**
 * Where people can sign in.
 *
 * @module
 */

import { Type, type Static } from 'typebox'

const SignInIssuer = Type.Object({
  name: Type.String({ description: 'The name of the issuer in the access file.' }),
  url: Type.String({ description: 'The base of OpenID Connect discovery.' }),
  client: Type.String({ description: 'The id of a client without a secret.' }),
  audiences: Type.Array(Type.String(), { description: '`aud` of a token must have one of them.' }),
  scope: Type.Optional(
    Type.String({ description: 'The scopes to request, if the file names them.' }),
  ),
})
export type SignInIssuer = Static<typeof SignInIssuer>

export const SignInIssuers = Type.Object({
  issuers: Type.Array(SignInIssuer),
  needsToken: Type.Optional(
    Type.Boolean({
      description: 'Present if the request has no token, and other routes would refuse it.',
    }),
  ),
})
export type SignInIssuers = Static<typeof SignInIssuers>
