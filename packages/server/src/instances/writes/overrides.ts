/**
 * Builds the override for a request. `record/reasons.ts` has the rules.
 *
 * @module
 */

import type { PlaneCore } from '../plane-core.ts'
import { changedOverrideNote } from '../reads/history.ts'
import type { InstanceKey } from '../record/instance-key.ts'
import { disablingProtocol, isOfUncertainOrigin, stampThrough } from '../record/override-origin.ts'
import { labelOf, reasonsOf } from '../record/reasons-codec.ts'
import {
  NO_REASONS,
  returned,
  signedReason,
  statusBy,
  statusFor,
  withDrain,
  withoutProtocol,
  withStatus,
  type Reasons,
  type StatusRequest,
} from '../record/reasons.ts'
import { signed, type InstanceRecord, type Override, type Patch } from '../record/record.ts'
import { isRepeatedOverride } from '../record/repeated-override.ts'
import { ONCE_UNLABELLED_PROTOCOL, type Protocol } from '@rollcall/protocol'
import type { Entry } from '../table/entry.ts'
import type { CancelContext, WriteContext } from './write-context.ts'

/** Returns the override that a patch asks for, which may repeat the old one. */
export function patchedOverride(
  core: PlaneCore,
  record: InstanceRecord,
  patch: Patch & WriteContext,
): Override | undefined {
  const { statusOverride: status, protocol, machineDrain, principal } = patch
  if (machineDrain !== undefined) {
    const before = reasonsOf(record)
    const reasons = machineDrain ? withDrain(before, machineDrain) : returned(before)
    return overrideOfMachine(core, record, { reasons, principal })
  }
  if (status === undefined) return undefined
  const isUncertain = protocol !== undefined && isOfUncertainOrigin(record)
  // A new stamp would change the meaning of this origin.
  if (isUncertain && record.override?.value === status) return undefined
  const before = isUncertain ? NO_REASONS : reasonsOf(record)
  const requested = withRequest(record, before, { status, protocol })
  const endsDrain =
    protocol === undefined && status !== 'out_of_service' && !patch.keepsMachineDrain
  const reasons = endsDrain ? returned(requested) : requested
  const override = overrideFor(core, record, reasons)
  if (isRepeatedOverride(record, override)) return signed(override, record.override?.principal)
  return signed(override, signerAfter(record, reasons, patch))
}

/**
 * An instance that registered as disabled can only be enabled through the same protocol. Any other
 * undrain restores the drain that represents the registered status.
 */
function withRequest(record: InstanceRecord, before: Reasons, request: StatusRequest): Reasons {
  const { status, protocol } = request
  // A disabled registration is no maintenance, so enabling it also ends an operator's drain.
  const isEnabling = (status ?? 'up') === 'up' && protocol !== undefined
  const isOfRegistration = isEnabling && protocol === disablingProtocol(record)
  const reasons = withStatus(isOfRegistration ? withoutProtocol(before, protocol) : before, request)
  // A protocol that repeats an undrain must not bring back a drain that has already been lifted.
  const staysEnabled = protocol !== undefined && record.override !== null && before.own.length === 0
  const disabling = status === null && !staysEnabled ? disablingProtocol(record) : undefined
  if (disabling === undefined || disabling === protocol) return reasons
  return withStatus(reasons, { status: 'out_of_service', protocol: disabling })
}

/** Returns the override after the drain of the machine has begun or ended. */
export function overrideOfMachine(
  core: PlaneCore,
  record: InstanceRecord,
  { reasons, principal }: { readonly reasons: Reasons } & WriteContext,
): Override {
  const signer = reasons.own.length > 0 ? record.override?.principal : principal
  return signed(overrideFor(core, record, reasons), signer)
}

/** Whether a deregistration through this protocol changes the override of a record. */
export function hasOverrideOf(record: InstanceRecord, protocol: Protocol | undefined): boolean {
  if (protocol === undefined) return false
  if (protocol === ONCE_UNLABELLED_PROTOCOL && isOfUncertainOrigin(record)) return true
  return statusBy(reasonsOf(record), protocol) !== undefined
}

/**
 * Ends the status that was set through this protocol, whether or not the instance is live. Returns
 * whether there was one.
 */
export function liftOwnOverride(
  core: PlaneCore,
  key: InstanceKey,
  context: CancelContext,
): boolean {
  const { protocol, local } = context
  const entry = core.table.find(key)
  if (!entry || protocol === undefined || !hasOverrideOf(entry.record, protocol)) return false
  const override = overrideWithout(core, entry.record, { ...context, protocol })
  writeOverride(core, entry, { override, local })
  return true
}

/** Returns the override of a record after the status of one protocol has ended. */
export function overrideWithout(
  core: PlaneCore,
  record: InstanceRecord,
  context: CancelContext & { readonly protocol: Protocol },
): Override {
  const reasons = isOfUncertainOrigin(record)
    ? NO_REASONS
    : withoutProtocol(reasonsOf(record), context.protocol)
  return signed(overrideFor(core, record, reasons), signerAfter(record, reasons, context))
}

/** Also changes a hidden instance or a tombstone, which a patch would not find. */
export function writeOverride(
  core: PlaneCore,
  entry: Entry,
  parts: { readonly override: Override } & WriteContext,
): void {
  core.write(entry, parts, changedOverrideNote(entry.record, parts.override))
}

export function overrideFor(core: PlaneCore, record: InstanceRecord, reasons: Reasons): Override {
  const stamp = core.stamps.next(record.override?.over)
  const label = labelOf(reasons)
  return {
    over: label === undefined ? stamp : stampThrough(stamp, label),
    value: statusFor(reasons),
  }
}

/**
 * Returns the principal of the `signedReason` after a request. An override has room for only one, so
 * the principal of a reason that was covered by another is unknown.
 */
function signerAfter(
  record: InstanceRecord,
  reasons: Reasons,
  { protocol, principal }: CancelContext,
): string | undefined {
  const [before, after] = [reasonsOf(record), reasons].map(signedReason)
  if (after ? after.protocol === protocol : !reasons.drain) return principal
  const isSameSigner = before && after ? before.protocol === after.protocol : before === after
  return isSameSigner ? record.override?.principal : undefined
}
