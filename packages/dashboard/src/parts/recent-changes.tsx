/**
 * The latest changes of a service, a machine or a key.
 *
 * @module
 */

import { lazy, Suspense, type ReactNode } from 'react'
import type { ChangeSubject } from '../model/changes.ts'

interface Props {
  readonly of: ChangeSubject
}

/** Loading fails if the node has been upgraded meanwhile, because the upgrade renames the script. */
const Loaded = lazy(async () => ({
  default: await import('../pages/changes/index.ts').then(
    ({ LatestChanges }) => LatestChanges,
    () =>
      (_props: Props): ReactNode => <p className="soft">Reload the tab to see the changes.</p>,
  ),
}))

export function RecentChanges({ of }: Props): ReactNode {
  return (
    <section className="recent-changes" aria-label="Recent changes">
      <Suspense>
        <Loaded of={of} />
      </Suspense>
    </section>
  )
}
