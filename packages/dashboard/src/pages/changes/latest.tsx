/**
 * The newest rows of the list of changes, for the page of their subject.
 *
 * @module
 */

import type { ChangeRow } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { useRollOf, useVersion } from '../../live/roll.ts'
import { useEvery, useRead } from '../../live/use-read.ts'
import { to } from '../../parts/route.ts'
import { filterOf, type ChangeSubject } from '../../model/changes.ts'
import { ChangeRows, Gaps } from './rows.tsx'

const ROWS = 3
const PERIOD = '24h'
const EVERY_MS = 5_000

export function LatestChanges({ of }: { readonly of: ChangeSubject }): ReactNode {
  const { env = '', service = '', machine } = of
  const revision = useRollOf({ env, service })?.revision
  const keys = useVersion('keys')
  const { value, error } = useRead(
    () => api().changes({ ...filterOf({ ...of, since: PERIOD }, Date.now()), limit: ROWS }),
    [JSON.stringify(of), service || machine ? revision : keys, useEvery(EVERY_MS)],
  )
  const isOnPage = ({ name }: ChangeRow): boolean => service === '' || name === service
  return (
    <>
      <div className="titled">
        <h2>Recent changes</h2>
        <a href={to('changes', { ...of, since: PERIOD })}>All changes</a>
      </div>
      {error && <p className="soft">The changes cannot be read: {error.message}</p>}
      {value && <ChangeRows rows={value.changes} isOnPage={isOnPage} isBrief />}
      {value?.changes.length === 0 && <p className="soft">None is recorded for the last day.</p>}
      {value && value.gaps.length > 0 && (
        <details>
          <summary>The list may be incomplete</summary>
          <Gaps gaps={value.gaps} />
        </details>
      )}
    </>
  )
}
