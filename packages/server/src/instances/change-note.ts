import type { HistoryEventName, RemovalReason } from '@rollcall/protocol'

/**
 * Describes a change of an instance: the event for its history, and the reason if the instance
 * disappeared.
 */
export interface ChangeNote {
  readonly event: HistoryEventName
  readonly detail?: string
  readonly reason?: RemovalReason
}
