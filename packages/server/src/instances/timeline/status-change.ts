/**
 * One event of the timeline, and its line in a file.
 *
 * @module
 */

import {
  HISTORY_EVENTS,
  INSTANCE_STATUSES,
  type HistoryEventName,
  type InstanceStatus,
} from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import type { ServiceKey } from '../record/instance-key.ts'
import { PartReader } from '../record/part-reader.ts'
import { impliedSetter } from './status-setter.ts'

/** The period that a query covers, in epoch milliseconds. */
export interface Span {
  readonly fromMs: number
  readonly toMs: number
}

/** The number of visible instances of a service, and how many of them are up. */
export interface Counts {
  readonly instanceCount: number
  readonly upCount: number
}

/**
 * One event of the timeline: an instance appeared, disappeared or changed its status, or protection
 * started or stopped holding it.
 */
export interface StatusChange extends Counts {
  /** Epoch milliseconds. */
  readonly atMs: number
  readonly zone: string
  readonly id: string
  readonly event: HistoryEventName
  readonly detail: string
  /** Undefined while clients do not see the instance. */
  readonly before: InstanceStatus | undefined
  readonly after: InstanceStatus | undefined
  /** Who has set a status `after` other than `up`. Without this field, `impliedSetter` applies. */
  readonly setter?: string | undefined
}

/**
 * Returns the prefix of every line of a service. The leading newline separates the line from an
 * incomplete line that a killed process may have left.
 */
export function lineStart({ env, service }: ServiceKey): string {
  return `\n["${env}","${service}",`
}

export function encodeEvent(key: ServiceKey, change: StatusChange): string {
  const { atMs, zone, id, event, detail, before, after, instanceCount, upCount } = change
  const rest = [atMs, zone, id, event, detail, before ?? '', after ?? '', instanceCount, upCount]
  // Releases before 0.7.0 skip a line with this field, so it is written only where it is needed.
  if (change.setter !== undefined && change.setter !== impliedSetter(change))
    rest.push(change.setter)
  return lineStart(key) + JSON.stringify(rest).slice(1)
}

/** Returns undefined for a line that is not complete, or from a later release. */
export function decodeEvent(line: string): StatusChange | undefined {
  const reader = new PartReader()
  const parts = reader.fields(tryJson(line), 11, 12)
  const change = {
    atMs: reader.count(parts[2]),
    zone: reader.name(parts[3]),
    id: reader.name(parts[4]),
    event: HISTORY_EVENTS.find((name) => name === parts[5]),
    detail: parts[6],
    before: statusOf(parts[7], reader),
    after: statusOf(parts[8], reader),
    instanceCount: reader.count(parts[9]),
    upCount: reader.count(parts[10]),
    setter: typeof parts[11] === 'string' ? parts[11] : undefined,
  }
  const { event, detail } = change
  if (!reader.isValid || event === undefined || typeof detail !== 'string') return undefined
  return { ...change, event, detail }
}

function statusOf(part: unknown, reader: PartReader): InstanceStatus | undefined {
  const status = INSTANCE_STATUSES.find((name) => name === part)
  if (status === undefined && part !== '') reader.refuse()
  return status
}
