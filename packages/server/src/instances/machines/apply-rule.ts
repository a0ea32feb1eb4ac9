/**
 * Keeps the drain of a machine with that machine. A rule from outside the plane, which knows the
 * inventory and the holds, judges each record before the plane stores it. So no client sees an
 * instance without the drain of its hold.
 *
 * @module
 */

import type { PlaneCore } from '../plane-core.ts'
import { changedOverrideNote } from '../reads/history.ts'
import { reasonsOf } from '../record/reasons-codec.ts'
import { withoutProtocol } from '../record/reasons.ts'
import { merge } from '../record/merge.ts'
import { signed, type InstanceRecord, type Override } from '../record/record.ts'
import { protocolOf } from '../record/registrant.ts'
import type { ChangeNote } from '../change-note.ts'
import type { Entry } from '../table/entry.ts'
import { isOfEarlierRelease } from '../table/node-release.ts'
import { overrideFor, overrideOfMachine } from '../writes/overrides.ts'
import type { WriteContext } from '../writes/write-context.ts'

interface RegistrationWrite {
  readonly parts: Pick<InstanceRecord, 'life' | 'content'> & WriteContext
  readonly note: ChangeNote
}

/** Writes a registration, together with the override that the machine of the instance requires. */
export function writeOnMachine(
  core: PlaneCore,
  entry: Entry,
  { parts, note }: RegistrationWrite,
): void {
  const { record: before } = entry
  const override = isConcerned(core, before)
    ? decided(
        core,
        entry,
        merge(before, { life: parts.life, content: parts.content, override: null }),
      )
    : undefined
  core.write(entry, override ? { ...parts, override } : parts, note)
  const overridden = changedOverrideNote(before, override)
  if (overridden) core.remember(entry, overridden)
}

/** Corrects a record that another node has written with less knowledge of holds and machines. */
export function withMachineReason(
  core: PlaneCore,
  entry: Entry,
  record: InstanceRecord,
): InstanceRecord {
  if (!isConcerned(core, record)) return record
  const override = endedByEarlierRelease(core, entry, record) ?? decided(core, entry, record)
  return override ? { ...record, override } : record
}

/** Returns the override that the rule requires, if it differs from that of the record. */
export function decided(
  core: PlaneCore,
  { service, id, record: before }: Entry,
  record: InstanceRecord,
): Override | undefined {
  const change = { env: service.env, service: service.name, id, before, record }
  const decision = core.machineRule?.decide(change)
  return decision && overrideOfMachine(core, record, decision)
}

function isConcerned({ machineRule }: PlaneCore, { override }: InstanceRecord): boolean {
  return machineRule !== undefined && (override !== null || machineRule.hasHolds)
}

/**
 * A node before 0.8.0 does not see the maintenance of a protocol below another reason, so it keeps
 * that maintenance when the instance deregisters. Returns the override without it.
 */
function endedByEarlierRelease(
  core: PlaneCore,
  entry: Entry,
  record: InstanceRecord,
): Override | undefined {
  const { life, content, override } = record
  const isNewCancel = life?.cancelled === true && entry.record.life?.cancelled === false
  if (!isNewCancel || !content || !isOfEarlierRelease(core, life.lifeVersion.by.node))
    return undefined
  const before = reasonsOf(record)
  const reasons = withoutProtocol(before, protocolOf(content) ?? '')
  const isCovered = reasons.drain !== undefined || reasons.own.length > 0
  if (!isCovered || reasons.own.length === before.own.length) return undefined
  const signer = reasons.own.length > 0 ? override?.principal : undefined
  return signed(overrideFor(core, record, reasons), signer)
}
