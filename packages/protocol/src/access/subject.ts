/**
 * The fields in which answers name the bearer of a token of an issuer.
 *
 * @module
 */

import { Optional } from '../schemas.ts'

/** The fields that follow `principal` in an answer. */
export const SUBJECT_FIELDS = {
  subject: Optional.String('Only for the token of an issuer: `SUB@ISSUER`.'),
  user: Optional.String(
    'The `email` of that token unless it is unverified, or else its `preferred_username`.',
  ),
}
