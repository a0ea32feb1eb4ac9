const SECURE = /^(?:https|wss|grpcs)$/i

/** Whether a client has to use TLS for an address with this scheme. */
export function isSecureScheme(scheme: string): boolean {
  return SECURE.test(scheme)
}
