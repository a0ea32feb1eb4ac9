/**
 * The response fields that identify a caller who has presented an issuer's token.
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
