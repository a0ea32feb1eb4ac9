/**
 * `rollcall register --persistent`: stores an instance that needs no renewals, and returns.
 *
 * @module
 */

import { registerPersistent, type Host } from '@rollcall/client/self-registration'
import { checksText, shellWord, shownName, type Check } from '@rollcall/protocol'
import type { Connection } from '../../client-options.ts'
import type { Io } from '../../context.ts'
import { jsonLine } from '../../io/output.ts'
import type { Wanted } from './keep-registered.ts'

export async function storeInstance(
  wanted: Wanted & { readonly checks: readonly Check[] },
  around: Connection & { readonly host: Host; readonly io: Io },
): Promise<void> {
  const { checks, port, body } = wanted
  const content = { ...body, ...(checks.length > 0 && { checks: [...checks] }) }
  const { instance } = await registerPersistent({ ...wanted, port, body: content }, around)
  const { out } = around.io
  if (around.json) {
    out(jsonLine(instance))
    return
  }
  const { service, id, env, zone } = instance
  const place = `${shownName(env)}/${shownName(zone)}`
  const words = `${shellWord(shownName(service))} ${shellWord(shownName(id))}`
  out(
    `Registered ${shownName(service)} ${shownName(id)} in ${place}. It stays until "rollcall cancel ${words}".`,
  )
  if (checks.length === 0) return
  out(`The nodes check it with ${checksText(checks)}; "rollcall explain ${words}" has the result.`)
}
