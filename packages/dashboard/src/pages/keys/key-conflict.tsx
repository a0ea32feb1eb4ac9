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
import { Changed } from './key-parts.tsx'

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
    'Another client has changed other lines of this key. Both changes are merged. Check that they fit together before you save.',
  overlapping:
    'Another client has changed the same lines or lines next to yours, so nothing was saved. All other changes are merged.',
  replaced: 'Another client has changed this key, so nothing was saved.',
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
      <WithTheirChange draft={draft} title="The conflict: theirs (−) and yours (+)">
        <ValueDifference before={withTheirs ?? draft.read?.entry?.value} after={draft.value} />
      </WithTheirChange>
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

interface TheirChangeProps {
  readonly draft: KeyDraft
  /** The heading of `children`, which they need only below the other client's change. */
  readonly title: string
  readonly children: ReactNode
}

/** Shows what other clients have changed since the edit began, if anything, and then `children`. */
export function WithTheirChange({ draft, title, children }: TheirChangeProps): ReactNode {
  const { original, read, concurrent } = draft
  if (!concurrent || !original || !read?.entry) return children
  const { changed } = read.history
  return (
    <>
      <section aria-label="Their change">
        <h3>
          Their change{' '}
          {changed && (
            <small>
              <Changed {...changed} />
            </small>
          )}
        </h3>
        <ValueDifference before={original} after={read.entry.value} />
      </section>
      <section aria-label={title}>
        <h3>{title}</h3>
        {children}
      </section>
    </>
  )
}
