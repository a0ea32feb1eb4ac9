/**
 * Finds the entry that a caller's instance reference names.
 *
 * @module
 */

import type { Protocol } from '@rollcall/protocol'
import { RegistryError } from '@rollcall/protocol/errors'
import { addressInId, type InstanceKey, type InstanceRef } from '../record/instance-key.ts'
import type { Entry, RemoteEntry, ShownInstance } from './entry.ts'
import type { PlaneCore } from '../plane-core.ts'
import { EMPTY_RECORD, isLive } from '../record/record.ts'
import { protocolOf } from '../record/registrant.ts'

/**
 * Adds the zone to a reference without one: the zone in which the instance is live, or else the
 * zone of this node. Throws `ambiguous_zone` when the instance is live in several zones.
 */
export function resolve(core: PlaneCore, ref: InstanceRef): InstanceKey {
  return completeKey(core, ref, ref.zone === undefined ? find(core, ref) : undefined)
}

/** Completes a reference for which `find` has returned `found`. */
export function completeKey(
  core: PlaneCore,
  ref: InstanceRef,
  found: Entry | undefined,
): InstanceKey {
  const { env, service, id, zone = found?.zone ?? core.options.zone } = ref
  return { env, service, id, zone }
}

/** Finds the entry of a reference, live or not. */
export function find(core: PlaneCore, ref: InstanceRef): Entry | undefined {
  const { id, zone } = ref
  const service = core.table.service(ref)
  if (zone !== undefined || !service) return service?.get(zone ?? core.options.zone, id)
  const only = service.onlyZone()
  if (only) {
    const entry = only.entries.get(id)
    return entry && (isLive(entry.record) || only.zone === core.options.zone) ? entry : undefined
  }
  const live = service.withId(id).filter(({ record }) => isLive(record))
  if (live.length > 1) throw ambiguousZone(ref, live.map((entry) => entry.zone).sort())
  return live[0] ?? service.get(core.options.zone, id)
}

/**
 * Selects the instances that clients have registered through one protocol and without a connection.
 */
export interface OwnKind {
  readonly protocol: Protocol
  /** Selects only persistent or only non-persistent instances. By default, both kinds match. */
  readonly isPersistent?: boolean | undefined
}

/**
 * Finds a live instance by its address, for a protocol in which the address identifies an instance
 * and ids are `HOST:PORT` with an optional `/SUFFIX`. If `ref` is not live, returns the reference
 * of a live instance at the same address with any suffix. In all other cases, returns `ref`. Throws
 * `ambiguous_zone`.
 */
export function refAtAddress(core: PlaneCore, ref: InstanceRef, kind: OwnKind): InstanceRef {
  const service = core.table.service(ref)
  if (!service || isLive(find(core, ref)?.record ?? EMPTY_RECORD)) return ref
  const address = addressInId(ref.id)
  const found = [...service.withId(address), ...service.suffixed(address)].find(({ record }) => {
    if (!isLive(record) || record.content.connection !== 0) return false
    const isPersistent = record.content.persistence !== null
    const isOfKind = (kind.isPersistent ?? isPersistent) === isPersistent
    return isOfKind && protocolOf(record.content) === kind.protocol
  })
  return found ? { env: ref.env, service: ref.service, id: found.id } : ref
}

/**
 * Finds the instance that a reader sees, first at this site and then at other sites. Throws
 * `ambiguous_zone`.
 */
export function findShown(core: PlaneCore, ref: InstanceRef): Entry | undefined {
  const own = find(core, ref)
  if (own?.isShown()) return own
  const shown = findRemotes(core, ref).filter(({ hidden }) => !hidden)
  if (shown.length > 1) throw ambiguousZone(ref, shown.map(({ zone }) => zone).sort())
  return shown[0]
}

/** Throws `instance_not_found` for an entry that readers do not see. */
export function shownOrThrow(entry: Entry, ref: InstanceRef): ShownInstance {
  if (!entry.isShown()) throw instanceNotFound(ref)
  return entry
}

/** Finds the instances that other sites list under a reference. */
export function findRemotes(core: PlaneCore, ref: InstanceRef): RemoteEntry[] {
  const remotes = core.table.service(ref)?.remotes?.get(ref.id) ?? []
  return remotes.filter(({ zone, copy }) => copy.isListed && (ref.zone ?? zone) === zone)
}

/** Finds the instance of another site that a write has missed because it names no zone. */
export function findMissedRemote(core: PlaneCore, ref: InstanceRef): RemoteEntry | undefined {
  return ref.zone === undefined ? findRemotes(core, ref).find(({ hidden }) => !hidden) : undefined
}

/** `missed` is the result of `findMissedRemote`. */
export function instanceNotFound(
  { service, env, zone, id }: InstanceRef,
  missed?: RemoteEntry,
): RegistryError {
  const where = zone === undefined ? `env "${env}"` : `env "${env}", zone "${zone}"`
  const message = missed
    ? `Instance "${id}" of "${service}" belongs to another site, and has the zone "${missed.zone}". To change it from this site, name that zone with "zone".`
    : `Service "${service}" has no instance "${id}" in ${where}; register it, or call /explain to see why it is missing.`
  const details = zone === undefined ? { service, env, id } : { service, env, zone, id }
  return new RegistryError('instance_not_found', message, { details })
}

function ambiguousZone({ service, env, id }: InstanceRef, zones: string[]): RegistryError {
  const message = `Instance "${id}" of "${service}" is registered in several zones of env "${env}"; choose a zone with "zone".`
  return new RegistryError('ambiguous_zone', message, { details: { service, env, id, zones } })
}
