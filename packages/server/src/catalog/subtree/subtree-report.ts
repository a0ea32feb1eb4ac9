import { SUBTREE_LIMITS } from '../limits.ts'

export interface SubtreeChange {
  readonly action: 'added' | 'changed' | 'removed' | 'skipped'
  readonly kind: 'namespace' | 'resource' | 'template' | 'type'
  /** The path of the namespace. Absent for a type. */
  readonly ns?: string
  readonly type?: string
  readonly id?: string
  /** The primary key, if the type has one. */
  readonly key?: string
  /** What differs, or why it is skipped. */
  readonly detail?: string
}

/** Counts all changes of a restore, and lists the first ones of each action. */
export class SubtreeReport {
  readonly counts = { added: 0, changed: 0, removed: 0, skipped: 0, unchanged: 0 }
  readonly changes: SubtreeChange[] = []

  add(change: SubtreeChange): void {
    this.counts[change.action] += 1
    if (this.counts[change.action] <= SUBTREE_LIMITS.listed) this.changes.push(change)
  }
}
