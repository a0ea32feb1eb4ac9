/**
 * The response fields that identify a caller who has presented an issuer's token.
 *
 * @module
 */

import { Optional } from '../schemas.ts'

/** The fields that follow `principal` in an answer. */
export const SUBJECT_FIELDS = {
  subject: Optional.String(
    'Only if the caller used the token of an issuer: the subject of the token, as `SUB@ISSUER`.',
  ),
  user: Optional.String(
    "The `email` claim of the issuer's token. If the email is missing or unverified, the `preferred_username` claim.",
  ),
}
