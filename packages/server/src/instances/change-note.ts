import type { HistoryEventName, RemovalReason } from '@rollcall/protocol'

/** The event for the history, and the reason if the instance disappeared. */
export interface ChangeNote {
  readonly event: HistoryEventName
  readonly detail?: string
  readonly reason?: RemovalReason
}
