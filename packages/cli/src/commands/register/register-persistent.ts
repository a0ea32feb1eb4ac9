/**
 * `rollcall register --persistent`: stores an instance that needs no renewals, and returns.
 *
 * @module
 */

import { registerPersistent, type Host } from '@rollcall/client/self-registration'
import { checksText, shellWord, shownName, type Check } from '@rollcall/protocol'
import type { Connection } from '../../client-options.ts'
import type { OwnInstance } from './keep-registered.ts'

export async function storeInstance(
  wanted: OwnInstance & { readonly checks: readonly Check[] },
  around: Connection & { readonly host: Host },
): Promise<void> {
  const { checks, port, body } = wanted
  const content = { ...body, ...(checks.length > 0 && { checks: [...checks] }) }
  const { instance } = await registerPersistent({ ...wanted, port, body: content }, around)
  const { service, id, env, zone } = instance
  const place = `${shownName(env)}/${shownName(zone)}`
  const words = `${shellWord(shownName(service))} ${shellWord(shownName(id))}`
  const checked = `The nodes check it with ${checksText(checks)}; "rollcall explain ${words}" has the result.`
  around.print(instance, () => [
    `Registered ${shownName(service)} ${shownName(id)} in ${place}. It stays until "rollcall cancel ${words}".`,
    ...(checks.length > 0 ? [checked] : []),
  ])
}
