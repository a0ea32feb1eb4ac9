import type { SignInIssuer } from '@rollcall/protocol'
import type { Provider } from './provider.ts'

/** Loads `openid-client`, and reads the endpoints of an issuer. Throws as `Provider` does. */
export async function openProvider(issuer: SignInIssuer): Promise<Provider> {
  const { Provider } = await import('./provider.ts')
  return Provider.discover(issuer)
}
