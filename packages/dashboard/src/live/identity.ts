/**
 * The principal of this tab, and what it may do. The node decides each call by itself; the pages only
 * omit what it would refuse.
 *
 * @module
 */

import { rightsOf, type Area, type Identity, type Need, type Rights } from '@rollcall/protocol'
import { api } from './connection.ts'
import { Store } from './store.ts'

/** Undefined until the node has answered. */
export const identity = new Store<(Identity & { readonly rights: Rights }) | undefined>(undefined)

/** Resolves also after a failure, which the stream reports. */
export async function readIdentity(): Promise<void> {
  const read = await api()
    .whoami()
    .catch(() => undefined)
  if (read) identity.set({ ...read, rights: rightsOf(read.rules) })
}

/** Without an identity, everything is offered. */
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
