/**
 * The principal of this tab, and its rights. The node authorises each call itself. The pages use
 * the rights only to hide actions that the node would refuse.
 *
 * @module
 */

import { rightsOf, type Area, type Identity, type Need, type Rights } from '@rollcall/protocol'
import { api } from './connection.ts'
import { Store } from './store.ts'

/** Undefined until the node has answered. */
export const identity = new Store<(Identity & { readonly rights: Rights }) | undefined>(undefined)

/**
 * Reads the identity into `identity`. A failed read is ignored, because the stream reports the
 * failure.
 */
export async function readIdentity(): Promise<void> {
  const read = await api()
    .whoami()
    .catch(() => undefined)
  if (read) identity.set({ ...read, rights: rightsOf(read.rules) })
}

/** Returns a function that checks a right. While the identity is unknown, it allows everything. */
export function useMay(): (need: Need) => boolean {
  const rights = identity.use()?.rights
  return (need) => rights?.allows(need) ?? true
}

export function writing(area: Area, name: string, more?: Pick<Need, 'env' | 'below'>): Need {
  return { area, may: 'write', name, ...more }
}

export function readingSome(area: Area): Need {
  return { area, may: 'read', name: '', below: 'some' }
}
