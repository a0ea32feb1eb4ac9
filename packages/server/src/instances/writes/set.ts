/**
 * The changes that operators make: patching instances, and controlling the protection of services.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import type { InstanceKey, InstanceRef, ServiceKey } from '../record/instance-key.ts'
import { present, type ProtectionAction, type Protocol } from '@rollcall/protocol'
import type { Entry } from '../table/entry.ts'
import { byPrincipal, changedOverrideNote, overrideNote } from '../reads/history.ts'
import { isLatest } from '../loading/memory.ts'
import { asRegistered, clientValuesOf, clientValuesText, withValues } from '../record/edits.ts'
import { checkMetadata, isSameFacts, type Facts } from '../record/facts.ts'
import { find, findMissedRemote, instanceNotFound } from '../table/find.ts'
import type { ChangeNote } from '../change-note.ts'
import type { PlaneCore } from '../plane-core.ts'
import { machineLabel, machineMarkOf } from '../record/machine-mark.ts'
import { withOverlay } from '../record/overlay.ts'
import {
  disablingProtocol,
  hasOverrideOf,
  isOfUncertainOrigin,
  overrideProtocol,
  stampThrough,
} from '../record/override-origin.ts'
import { isRepeatedOverride } from '../record/repeated-override.ts'
import { exactWeightOf } from '../record/weight.ts'
import type { CancelContext, WriteContext } from './write-context.ts'
import {
  EMPTY_RECORD,
  POLICY_ID,
  contentOf,
  signed,
  type Content,
  type InstanceRecord,
  type LiveRecord,
  type Override,
  type Patch,
} from '../record/record.ts'
import { checkName } from './register.ts'

/** Applies the whole patch or nothing. Throws `instance_not_found`, `limit_exceeded`, `forbidden`. */
export function set(core: PlaneCore, ref: InstanceRef, patch: Patch & WriteContext): Entry {
  checkName(ref, patch.protocol)
  const entry = find(core, ref)
  // To clients, a hidden instance does not exist.
  if (entry?.isShown() !== true) throw instanceNotFound(ref, findMissedRemote(core, ref))
  const { content, override } = patchedParts(core, entry.record, patch)
  if (!content && !override) return entry
  const { local, principal } = patch
  const detail = principal === undefined ? 'by an operator' : byPrincipal(principal)
  const patched: ChangeNote | undefined = content ? { event: 'content_set', detail } : undefined
  const overridden = changedOverrideNote(entry.record, override)
  if (patched && overridden) core.remember(entry, patched)
  core.write(entry, { content, override, local }, overridden ?? patched)
  return entry
}

/** Returns the parts that a patch changes; the others are null. Throws `limit_exceeded`. */
export function patchedParts(
  core: PlaneCore,
  record: LiveRecord,
  patch: Patch & WriteContext,
): Omit<InstanceRecord, 'life'> {
  const { statusOverride: value, protocol, machine } = patch
  // A protocol that repeats an undrain must not bring back a drain that has already been lifted.
  const staysEnabled = protocol !== undefined && record.override?.value === null
  const disabling = value === null && !staysEnabled ? disablingProtocol(record) : undefined
  // An instance that registered as disabled can only be enabled through the same protocol. Any
  // other undrain restores the drain that represents the registered status.
  const override =
    disabling !== undefined && disabling !== protocol
      ? registeredDrain(core, record, disabling)
      : patchedOverride(core, record, { value, protocol, machine })
  const content = patchedContent(core, record, patch) ?? null
  if (!override) return { content, override: null }
  const signer = isRepeatedOverride(record, override) ? record.override : patch
  return { content, override: signed(override, signer?.principal) }
}

/**
 * Lifts the override of an instance if it was set through this protocol, whether or not the instance is
 * live. Returns whether it did.
 */
export function liftOwnOverride(
  core: PlaneCore,
  key: InstanceKey,
  context: CancelContext,
): boolean {
  const { protocol, principal, local } = context
  const entry = core.table.find(key)
  if (!entry || !hasOverrideOf(entry.record, protocol)) return false
  const over = core.stamps.next(entry.record.override?.over)
  const override = signed<Override>({ over, value: null }, principal)
  core.write(entry, { override, local }, overrideNote(override))
  return true
}

/** Ends the current protection of a service, forbids it, or allows it again. */
export function protect(core: PlaneCore, key: ServiceKey, action: ProtectionAction): void {
  checkName(key)
  const service = core.table.service(key)
  if (!service) {
    const message = `Service "${key.service}" is not known in env "${key.env}"; check the name and the env.`
    throw new RegistryError('service_not_found', message, { details: { ...key } })
  }
  const policy = { ...key, zone: core.options.zone, id: POLICY_ID }
  const known = service.get(policy.zone, POLICY_ID)?.record ?? EMPTY_RECORD
  const override = patchedOverride(core, known, { value: VALUES[action] })
  if (!override) return
  const note = changedOverrideNote(known, override)
  core.write(core.table.take(policy, core.feed.revision), { override }, note)
}

const VALUES = {
  end: 'protection_ended',
  forbid: 'protection_forbidden',
  allow: null,
} as const

/**
 * Returns the new override, which may repeat the old one. If an operator and a protocol set the same
 * value, the override becomes the operator's, never the reverse. An operator's drain of one instance
 * also takes over from the drain of its machine.
 */
function patchedOverride(
  core: PlaneCore,
  record: InstanceRecord,
  {
    value,
    protocol,
    machine,
  }: { readonly value: Override['value'] | undefined } & Pick<Patch, 'protocol' | 'machine'>,
): Override | undefined {
  if (value === undefined) return undefined
  const { override } = record
  if (machine !== undefined)
    return {
      over: stampThrough(core.stamps.next(override?.over), machineLabel(record, machine)),
      value,
    }
  const keepsOrigin = protocol !== undefined && override?.value === value
  // A new stamp would change the meaning of these two origins.
  if (keepsOrigin && (machineMarkOf(record) !== undefined || isOfUncertainOrigin(record)))
    return undefined
  const setBy = keepsOrigin ? overrideProtocol(record) : protocol
  const over = core.stamps.next(override?.over)
  return { over: value === null ? over : stampThrough(over, setBy), value }
}

/** Returns the drain that represents a disabled registration. */
function registeredDrain(
  core: PlaneCore,
  { override }: InstanceRecord,
  protocol: Protocol,
): Override {
  return { over: stampThrough(core.stamps.next(override?.over), protocol), value: 'out_of_service' }
}

/** Returns undefined when the patch does not change the content. Throws `limit_exceeded`. */
function patchedContent(
  core: PlaneCore,
  { content }: LiveRecord,
  patch: Patch,
): Content | undefined {
  if (patch.weight === undefined && patch.metadata === undefined && !patch.overlay) return undefined
  const before = clientValuesOf(content)
  const registered = asRegistered(content)
  const { metadata, overlay } = patch.overlay ? withOverlay(content, patch.overlay) : content
  const weight = patch.weight === undefined ? exactWeightOf(content) : patch.weight
  // Some protocols keep the weight in the metadata, so their patches set both. Reset both.
  const reset = weight === null ? { weight: before.metadata?.['weight'] } : {}
  const edited = withValues(
    { weight: content.weight, metadata: patch.metadata === null ? {} : metadata },
    {
      weight: weight ?? exactWeightOf(registered),
      metadata: { ...present(reset), ...patch.metadata },
    },
  )
  // Check the size only if the metadata is patched. The client's and the operator's keys may
  // together exceed the limit, and that must not block a change of the weight.
  if (patch.metadata ?? patch.overlay) checkMetadata(edited.metadata)
  const client = patch.isOfClient
    ? withValues(registered, { metadata: patch.metadata ?? {} })
    : registered
  const isWeightSet = patch.weight === undefined ? before.weight !== undefined : weight !== null
  // For a persistent instance, the catalog orders the edits, and stores only the values that differ
  // from the client's.
  const hasWeight = isWeightSet && !content.persistence
  const keys = Object.keys(before.metadata ?? {}).filter(
    (key) => edited.metadata[key] === content.metadata[key],
  )
  const setsWeightKey =
    patch.metadata?.['weight'] !== undefined ||
    edited.metadata['weight'] !== content.metadata['weight']
  const isWeightKeyNewer = patch.weight === undefined && (setsWeightKey || before.isWeightKeyNewer)
  const factsAt = (at: number): Facts => {
    const clientValues = clientValuesText(client, edited, { at, hasWeight, keys, isWeightKeyNewer })
    return { ...content, ...edited, overlay, clientValues }
  }
  if (isSameFacts(factsAt(before.at), content) && isLatest(core, content.contentVersion))
    return undefined
  const contentVersion = core.stamps.next(content.contentVersion)
  const at =
    content.persistence || patch.isOfClient ? before.at : Math.max(contentVersion.at, before.at + 1)
  return contentOf(factsAt(at), { ...content, contentVersion })
}
