/**
 * Stores the reasons of an override in the origin of its stamp, as `set-by:LABEL:NODE`.
 *
 * ```
 * PROTOCOL                                                one protocol
 * operator:certain                                        an operator
 * operator:certain:machine:HASH:STATUS:PROTOCOL           a machine, and the status below its drain
 * …:with:operator-o.PROTOCOL-d.hold-ID                    all reasons, if the start cannot say them
 * ```
 *
 * Earlier releases read only the start. `docs/adr/0051-an-override-names-its-protocol.md` explains
 * the choice of this place.
 *
 * @module
 */

import { INSTANCE_STATUSES, PROTOCOLS, type InstanceStatus } from '@rollcall/protocol'
import {
  CERTAIN_OPERATOR,
  OPERATOR,
  overrideProtocol,
  storedOverrideProtocol,
} from './override-origin.ts'
import { NO_REASONS, signedReason, type OwnReason, type Reasons } from './reasons.ts'
import { isLive, statusOverride, type InstanceRecord } from './record.ts'

const MACHINE = new RegExp(String.raw`^set-by:${CERTAIN_OPERATOR}:machine:(\w+):(\w*):(\w*):`)
const LIST = /^set-by:(?:operator:certain(?::machine:\w+:\w*:\w*)?|\w+):with:([\w.-]+):/
const HOLD = 'hold'
const RETURNED = 'returned'

export function reasonsOf(record: InstanceRecord): Reasons {
  const { override } = record
  if (!override) return NO_REASONS
  const origin = override.over.by.node
  const listed = listedIn(origin)
  if (listed) return listed
  const [, machine, below, protocol] = MACHINE.exec(origin) ?? []
  if (machine === undefined) return only(statusOverride(record), overrideProtocol(record))
  // Release 0.7.0 leaves the status of a protocol in the label when the instance deregisters.
  const hasEnded =
    protocol !== '' && !(isLive(record) && record.life.lifetime.at < override.over.at)
  const status = hasEnded ? undefined : INSTANCE_STATUSES.find((one) => one === below)
  return { ...only(status, protocol || undefined), drain: { machine } }
}

/** Returns the override that an instance would have without the drain of its machine. */
export function ownOverride(record: InstanceRecord): InstanceStatus | undefined {
  return reasonsOf(record).own.at(-1)?.status
}

/** Returns the label for `stampThrough`. Undefined if there is nothing to record. */
export function labelOf(reasons: Reasons): string | undefined {
  const { own, drain, returnedFrom } = reasons
  const signed = signedReason(reasons)
  const items = [
    ...own.map(({ protocol = OPERATOR, status }) => `${protocol}-${status.charAt(0)}`),
    ...(drain?.hold === undefined ? [] : [`${HOLD}-${drain.hold}`]),
    ...(returnedFrom === undefined ? [] : [`${RETURNED}-${returnedFrom}`]),
  ]
  if (!drain && items.length === 0) return undefined
  const start = drain
    ? [CERTAIN_OPERATOR, 'machine', drain.machine, signed?.status, signed?.protocol].join(':')
    : (signed?.protocol ?? CERTAIN_OPERATOR)
  const isComplete = drain ? items.length === 0 : items.length === 1 && own.length === 1
  return isComplete ? start : `${start}:with:${items.join('.')}`
}

/** Returns who has set the override of a record, for the catalog: a protocol, `operator`, or a label. */
export function overrideSetBy(record: InstanceRecord): string {
  const { own, drain } = reasonsOf(record)
  const label = labelOf({ own, drain }) ?? CERTAIN_OPERATOR
  return label === CERTAIN_OPERATOR ? OPERATOR : label
}

/** An override as the catalog has it. `setBy` comes from `overrideSetBy`. */
export interface StoredOverride {
  readonly status: InstanceStatus
  readonly setBy: string | undefined
}

export function storedReasons({ status, setBy }: StoredOverride, metadata: object): Reasons {
  const origin = `set-by:${setBy}:`
  const machine = MACHINE.exec(origin)?.[1]
  const plain = (): Reasons =>
    machine === undefined
      ? only(status, storedOverrideProtocol(setBy, metadata))
      : { own: [], drain: { machine } }
  return listedIn(origin) ?? plain()
}

function listedIn(origin: string): Reasons | undefined {
  const list = LIST.exec(origin)?.[1]
  if (list === undefined) return undefined
  const items = new Map(list.split('.').map((item) => item.split('-', 2) as [string, string]))
  const machine = MACHINE.exec(origin)?.[1]
  return {
    own: [...items].flatMap(([name, letter]) => ownReasonOf(name, letter) ?? []),
    drain: machine === undefined ? undefined : { machine, hold: items.get(HOLD) },
    returnedFrom: items.get(RETURNED),
  }
}

function ownReasonOf(name: string, letter: string): OwnReason | undefined {
  const protocol = PROTOCOLS.find((one) => one === name)
  const status = INSTANCE_STATUSES.find((one) => one.charAt(0) === letter)
  return status && (protocol !== undefined || name === OPERATOR) ? { protocol, status } : undefined
}

function only(status: InstanceStatus | undefined, protocol: string | undefined): Reasons {
  return status === undefined ? NO_REASONS : { own: [{ protocol, status }] }
}
