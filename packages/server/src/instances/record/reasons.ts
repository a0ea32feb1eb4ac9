/**
 * The reasons behind the override of an instance. The drain of its machine, an operator and each
 * protocol may all keep it out of service, and it gets traffic when none of them does. Pure.
 *
 * Clients see only the resulting status. `reasons-codec.ts` stores the reasons with the override.
 *
 * @module
 */

import type { InstanceStatus } from '@rollcall/protocol'

/** A status that was requested for this instance alone. */
export interface OwnReason {
  /** Undefined for an operator. Any string, since a newer release may know more protocols. */
  readonly protocol: string | undefined
  readonly status: InstanceStatus
}

export interface MachineReason {
  /** A hash of the name under which the machine was drained, in hexadecimal digits. */
  readonly machine: string
  /** The id of the hold that has drained the instance. Absent if a request has drained it. */
  readonly hold?: string | undefined
}

export interface Reasons {
  /** The latest request comes last. The status `up` stands alone. */
  readonly own: readonly OwnReason[]
  readonly drain?: MachineReason | undefined
  /** The `machine` of a drain that an operator has ended. A hold does not overrule that decision. */
  readonly returnedFrom?: string | undefined
}

export interface StatusRequest {
  /** Null asks for the status that the instance has by itself. */
  readonly status: InstanceStatus | null
  readonly protocol: string | undefined
}

export const NO_REASONS: Reasons = { own: [] }

/** Returns the value of the override. */
export function statusFor({ own, drain }: Reasons): InstanceStatus | null {
  return drain ? 'out_of_service' : (own.at(-1)?.status ?? null)
}

/** Returns the status that a protocol has requested. Without a protocol, that of an operator. */
export function statusBy(
  { own }: Reasons,
  protocol: string | undefined,
): InstanceStatus | undefined {
  return own.find((one) => one.protocol === protocol)?.status
}

/** Applies a request for a status. It never ends the drain of the machine. */
export function withStatus(reasons: Reasons, request: StatusRequest): Reasons {
  return { ...reasons, own: ownAfter(reasons.own, request) }
}

function ownAfter(
  own: readonly OwnReason[],
  { status, protocol }: StatusRequest,
): readonly OwnReason[] {
  const requested = status === null ? [] : [{ protocol, status }]
  const others = own.filter((one) => one.protocol !== protocol && one.status !== 'up')
  if (protocol === undefined)
    return status === 'out_of_service' ? [...others, ...requested] : requested
  if (status !== null && status !== 'up') return [...others, ...requested]
  if (status === 'up' && own[0]?.status === 'up') return own
  // A protocol that ends its own maintenance leaves the other reasons. If it has none, somebody is
  // using its tools to return an instance that was drained in another way.
  const endsMaintenance = others.length > 0 && others.length < own.length
  return endsMaintenance ? others : requested
}

export function withoutProtocol(reasons: Reasons, protocol: string): Reasons {
  return { ...reasons, own: reasons.own.filter((one) => one.protocol !== protocol) }
}

export function withDrain({ own }: Reasons, drain: MachineReason | undefined): Reasons {
  return { own, drain }
}

/** Ends the drain of the machine on behalf of an operator. */
export function returned(reasons: Reasons): Reasons {
  return reasons.drain ? { own: reasons.own, returnedFrom: reasons.drain.machine } : reasons
}

/** Whether the same parties request the same statuses. */
export function isSameReasons(left: Reasons, right: Reasons): boolean {
  return (
    left.drain?.machine === right.drain?.machine &&
    left.own.length === right.own.length &&
    left.own.every(({ protocol, status }) => statusBy(right, protocol) === status)
  )
}

/**
 * Returns the reason whose principal the override names: the operator's, or else the latest of a
 * protocol. An instance without own reasons names the principal that has drained its machine.
 */
export function signedReason({ own }: Reasons): OwnReason | undefined {
  return own.find(({ protocol }) => protocol === undefined) ?? own.at(-1)
}
