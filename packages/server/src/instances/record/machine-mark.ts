/**
 * Marks an override as part of the drain of a machine. The mark extends an operator's label in the
 * origin of the stamp; `docs/adr/0057-instances-of-a-machine.md` has the reasons.
 *
 * @module
 */

import {
  INSTANCE_STATUSES,
  PROTOCOLS,
  type InstanceStatus,
  type Protocol,
} from '@rollcall/protocol'
import { CERTAIN_OPERATOR, overrideProtocol } from './override-origin.ts'
import { statusOverride, type InstanceRecord } from './record.ts'

export interface MachineMark {
  /** A hash of the machine's name, in hexadecimal digits. */
  readonly machine: string
  /** The override that the drain has replaced, and the protocol that had set it. */
  readonly replaced: InstanceStatus | undefined
  readonly protocol: Protocol | undefined
}

const MARKED = new RegExp(String.raw`^set-by:${CERTAIN_OPERATOR}:machine:(\w+):(\w*):(\w*):`)

/** Returns undefined unless the override of a record comes from the drain of a machine. */
export function machineMarkOf({ override }: InstanceRecord): MachineMark | undefined {
  const [, machine, replaced, protocol] = (override && MARKED.exec(override.over.by.node)) ?? []
  if (machine === undefined) return undefined
  return {
    machine,
    replaced: INSTANCE_STATUSES.find((one) => one === replaced),
    protocol: PROTOCOLS.find((one) => one === protocol),
  }
}

/** Returns the label for `stampThrough` with which a machine's drain replaces a record's override. */
export function machineLabel(record: InstanceRecord, machine: string): string {
  const { replaced, protocol } = machineMarkOf(record) ?? {
    replaced: statusOverride(record),
    protocol: overrideProtocol(record),
  }
  return [CERTAIN_OPERATOR, 'machine', machine, replaced, protocol].join(':')
}
