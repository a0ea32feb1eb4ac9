/**
 * Who has made a change: a principal, and for the token of an issuer also its subject.
 *
 * @module
 */

import { escapeName, originalName } from '../escaped-names.ts'
import { LIMITS } from '../limits.ts'
import { isName } from '../names.ts'

interface Signer {
  readonly principal: string
  /** `SUB@ISSUER` */
  readonly subject?: string | undefined
  readonly user?: string | undefined
}

/** No part of a signer has a control character. */
const SEPARATOR = '\n'

/**
 * Encodes a signer as a single name, because an instance has room for only one name on disk and in
 * messages between nodes of earlier releases. A signer that does not fit is truncated.
 */
export function signatureOf({ principal, subject, user = '' }: Signer): string {
  if (subject === undefined) return principal
  const text = [principal, user, subject].join(SEPARATOR)
  const whole = escapeName(text)
  if (isName(whole)) return whole
  const characters = Array.from(text).slice(0, LIMITS.nameMaxLength)
  while (characters.length > principal.length) {
    const cut = escapeName(`${characters.join('')}…`)
    if (isName(cut)) return cut
    characters.pop()
  }
  return principal
}

/** The reverse of `signatureOf`. */
export function signerOf(signature: string): {
  principal: string
  subject?: string
  user?: string
} {
  const [principal = '', user, subject] = originalName(signature).split(SEPARATOR)
  if (user === undefined) return { principal: signature }
  return { principal, ...(subject && { subject }), ...(user && { user }) }
}

/** For tables and pages: `payments`, or `alice@example.org (payments)`. */
export function signerText({
  principal,
  subject,
  user = subject,
}: { readonly [K in keyof Signer]?: string | undefined }): string | undefined {
  return user === undefined ? principal : `${user} (${principal})`
}
