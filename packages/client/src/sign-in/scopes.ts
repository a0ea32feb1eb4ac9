/**
 * Chooses the scopes of a sign-in. Discovery lists those of the whole issuer, which may still refuse one
 * to this client or to this person, without saying which. So a sign-in tries several lists.
 *
 * @module
 */

export const OFFLINE = 'offline_access'

export interface Wish {
  /** `scope` of the issuer in the access file. */
  readonly configured: string | undefined
  /** `scopes_supported` of the discovery document. */
  readonly offered: readonly string[]
  readonly isOffline: boolean
}

/** Returns the values of `scope` to try, the best first. Groups give rights, so they go last. */
export function scopeChoices({ configured, offered, isOffline }: Wish): string[] {
  const defaults = ['profile', 'email', 'groups', ...(isOffline ? [OFFLINE] : [])]
  const wanted = configured?.split(' ') ?? [
    'openid',
    ...defaults.filter((one) => offered.includes(one)),
  ]
  const omissions =
    configured === undefined
      ? [[], [OFFLINE], ['groups'], ['groups', OFFLINE], defaults]
      : [[], [OFFLINE]]
  const choices = omissions.map((omitted) => wanted.filter((one) => !omitted.includes(one)))
  return [...new Set(choices.map((scopes) => scopes.join(' ')))]
}
