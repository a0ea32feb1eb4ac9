/**
 * The changes that operators make: patching instances, and controlling the protection of services.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import type { InstanceRef, ServiceKey } from '../record/instance-key.ts'
import { present, type ProtectionAction } from '@rollcall/protocol'
import { instanceKeyOf, type Entry } from '../table/entry.ts'
import { byPrincipal, changedOverrideNote } from '../reads/history.ts'
import { isLatest } from '../loading/memory.ts'
import { asRegistered, clientValuesOf, clientValuesText, withValues } from '../record/edits.ts'
import { checkMetadata, isSameFacts, type Facts } from '../record/facts.ts'
import { find, findMissedRemote, instanceNotFound } from '../table/find.ts'
import type { ChangeNote } from '../change-note.ts'
import type { PlaneCore } from '../plane-core.ts'
import { withOverlay } from '../record/overlay.ts'
import { stampThrough } from '../record/override-origin.ts'
import { exactWeightOf } from '../record/weight.ts'
import { warnOfEndedDrain } from './ended-drain.ts'
import { patchedOverride } from './overrides.ts'
import type { WriteContext } from './write-context.ts'
import {
  EMPTY_RECORD,
  POLICY_ID,
  contentOf,
  type Content,
  type InstanceRecord,
  type LiveRecord,
  type Patch,
} from '../record/record.ts'
import { checkName } from './register.ts'

/** Applies the whole patch or nothing. Throws `instance_not_found`, `limit_exceeded`, `forbidden`. */
export function set(core: PlaneCore, ref: InstanceRef, patch: Patch & WriteContext): Entry {
  checkName(ref, patch.protocol)
  const entry = find(core, ref)
  // To clients, a hidden instance does not exist.
  if (entry?.isShown() !== true) throw instanceNotFound(ref, findMissedRemote(core, ref))
  const before = entry.record
  const { content, override } = patchedParts(core, before, patch)
  if (!content && !override) return entry
  const { local, principal } = patch
  const detail = principal === undefined ? 'by an operator' : byPrincipal(principal)
  const patched: ChangeNote | undefined = content ? { event: 'content_set', detail } : undefined
  const overridden = changedOverrideNote(before, override)
  if (patched && overridden) core.remember(entry, patched)
  core.write(entry, { content, override, local }, overridden ?? patched)
  warnOfEndedDrain(core, instanceKeyOf(entry), { patch, before, override })
  return entry
}

/** Returns the parts that a patch changes; the others are null. Throws `limit_exceeded`. */
export function patchedParts(
  core: PlaneCore,
  record: LiveRecord,
  patch: Patch & WriteContext,
): Omit<InstanceRecord, 'life'> {
  const content = patchedContent(core, record, patch) ?? null
  return { content, override: patchedOverride(core, record, patch) ?? null }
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
  const value = VALUES[action]
  const stamp = core.stamps.next(known.override?.over)
  const override = { over: value === null ? stamp : stampThrough(stamp), value }
  const note = changedOverrideNote(known, override)
  core.write(core.table.take(policy, core.feed.revision), { override }, note)
}

const VALUES = {
  end: 'protection_ended',
  forbid: 'protection_forbidden',
  allow: null,
} as const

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
