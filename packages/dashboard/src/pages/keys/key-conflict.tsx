/**
 * The review step in which the user resolves a conflict with another client's change.
 *
 * @module
 */

import type { ReactNode } from 'react'
import { closeDialog } from '../../parts/dialog.tsx'
import { focus } from '../../parts/dom.ts'
import { Failure } from '../../parts/page.tsx'
import { ValueDifference } from './key-difference.tsx'
import type { Concurrent, KeyDraft } from './key-draft.ts'

interface ConflictProps {
  readonly draft: KeyDraft
  readonly concurrent: Concurrent
  /** Called with the draft that the next step reviews. */
  readonly onDecide: (draft: KeyDraft) => void
  /** Absent for a rollback. */
  readonly onBack: (() => void) | undefined
}

export const CONCURRENT: Readonly<Record<Concurrent['kind'], string>> = {
  merged:
    'Another client has changed other lines of this key. Both changes are merged, and the difference starts from the present value.',
  overlapping:
    'Another client has changed the same lines, so nothing was saved. Their version is marked with −, and yours with +. All other changes are merged.',
  replaced:
    'Another client has changed this key, so nothing was saved. Its present value is marked with −.',
  created: 'This key exists already, so nothing was saved. Its present value is marked with −.',
  deleted: 'Another client has deleted this key, so nothing was saved.',
}

/**
 * Shows the conflict and the user's choices. No choice writes anything: the next review step offers
 * to save the result.
 */
export function Conflict({ draft, concurrent, onDecide, onBack }: ConflictProps): ReactNode {
  const withTheirs = concurrent.kind === 'overlapping' ? concurrent.withTheirs : undefined
  const decide = (value: Uint8Array): void => onDecide({ ...draft, value, concurrent: undefined })
  const overwrite = withTheirs ? 'Overwrite their lines' : 'Overwrite their value'
  return (
    <div className="key-form">
      <Failure error={{ message: CONCURRENT[concurrent.kind] }} />
      <ValueDifference before={withTheirs ?? draft.read?.entry?.value} after={draft.value} />
      {/* The last button has the place of "Save", where a repeated click must do no harm. */}
      <div className="actions">
        <button onClick={() => decide(draft.value)}>
          {concurrent.kind === 'deleted' ? 'Create it again' : overwrite}
        </button>
        {withTheirs && <button onClick={() => decide(withTheirs)}>Keep their lines</button>}
        <button ref={focus} onClick={onBack ?? closeDialog}>
          {onBack ? 'Back' : 'Cancel'}
        </button>
      </div>
    </div>
  )
}
