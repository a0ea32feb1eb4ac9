/**
 * Warns of listed machines that are `online` although their agent sends no heartbeats. The node
 * changes the status only minutes after a crash.
 *
 * @module
 */

import type { RollcallClient } from '@rollcall/client'
import {
  countText,
  foldName,
  isRegistryError,
  MACHINE_SERVICE,
  rightsOf,
  type Resource,
} from '@rollcall/protocol'
import type { Call } from '../../action.ts'

const NAMES_MAX = 5

/**
 * Warns of the `online` machines in `rows` whose agent sends no heartbeats. Does nothing with
 * `--json` or `--template`, or if the caller may not read the agents of all envs.
 */
export async function warnOfSilentMachines(
  rows: readonly Resource[],
  { client, flags, warn }: Call<{ readonly template?: true }>,
): Promise<void> {
  const online = rows
    .filter(({ type, properties }) => type === 'machine' && properties['status'] === 'online')
    .flatMap(({ properties }) => properties['hostname'] ?? [])
  if (online.length === 0 || flags.json || flags.template) return
  try {
    const heard = await heardAgents(client)
    const silent = [...new Set(online)].filter((name) => heard?.has(keyOf(name)) === false)
    if (silent.length === 0) return
    const names = silent.slice(0, NAMES_MAX).join(', ') + (silent.length > NAMES_MAX ? ', …' : '')
    const machines = countText(silent.length, 'machine')
    warn(`No agent sends heartbeats for ${machines} with the status online: ${names}.`)
  } catch (error) {
    if (!isRegistryError(error)) throw error
    warn(`The status online may be outdated, and the agents could not be read: ${error.message}`)
  }
}

/** Returns the keys of the agents whose heartbeats arrive, or undefined without the right. */
async function heardAgents(client: RollcallClient): Promise<Set<string> | undefined> {
  const { allRights, rules } = await client.whoami()
  const need = { area: 'services', may: 'read', name: MACHINE_SERVICE, below: 'all' } as const
  if (!allRights && !rightsOf(rules).allows(need)) return undefined
  const heard = new Set<string>()
  for await (const { env, service } of client.everyService({ env: '*', prefix: MACHINE_SERVICE })) {
    if (service !== MACHINE_SERVICE) continue
    const [view, overdue] = await Promise.all([
      client.service(service, { env }),
      client.overdue(service, { env }),
    ])
    const late = new Set(overdue.instances.map(({ id }) => id))
    for (const { id, hostname, heldSince } of view?.instances ?? [])
      if (heldSince === undefined && !late.has(id)) heard.add(keyOf(hostname || id))
  }
  return heard
}

function keyOf(hostname: string): string {
  return foldName(hostname.replace(/\.$/, ''))
}
