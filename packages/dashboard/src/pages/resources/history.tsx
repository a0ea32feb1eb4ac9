/**
 * The changes of resources: who has changed what and when, with the old and new values.
 *
 * @module
 */

import type { ResourceHistoryQuery } from '@rollcall/client/browser'
import {
  authorText,
  changeText,
  reachText,
  type ResourceChange,
  type ResourceEdit,
} from '@rollcall/protocol'
import { useState, type ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { useMay } from '../../live/identity.ts'
import { useVersion } from '../../live/roll.ts'
import { useRead } from '../../live/use-read.ts'
import { Failure } from '../../parts/page.tsx'
import { Ago, number } from '../../parts/text.tsx'
import { EditLines } from './edit-lines.tsx'
import { mayUndo, withUndo } from './with-undo.ts'

const PAGE = 20
/** The largest page of the node. */
const SHOWN_MAX = 1_000

export function History(query: Pick<ResourceHistoryQuery, 'type' | 'name' | 'ns'>): ReactNode {
  const [limit, setLimit] = useState(PAGE)
  const { value, error } = useRead(
    () => api().resources.history({ ...query, limit }),
    [query.name, query.ns, limit, useVersion('namespaces')],
  )
  return (
    <section className="history" aria-label="History">
      <Failure error={error} />
      {value?.changes.length === 0 && (
        <p className="empty">
          {value.isRecording ? 'The history has no such change.' : 'The history is turned off.'}
        </p>
      )}
      {value?.changes.map((change) => (
        <Change key={change.id} change={change} />
      ))}
      {value?.next && limit < SHOWN_MAX && (
        <button onClick={() => setLimit(Math.min(limit * 5, SHOWN_MAX))}>Show older changes</button>
      )}
      {value?.isRecording && (
        <p className="soft">{reachText(value.reach, (at) => new Date(at).toLocaleString())}</p>
      )}
    </section>
  )
}

function Change({ change }: { readonly change: ResourceChange }): ReactNode {
  const { id, at, counts, edits } = change
  const may = useMay()
  const [all, setAll] = useState<readonly ResourceEdit[]>()
  const total = counts.reduce((sum, { count }) => sum + count, 0)
  const undo = withUndo(({ askToUndo }) => askToUndo(id))
  const showAll = withUndo(async ({ readEdits }) => setAll(await readEdits(id)))
  return (
    <article className="card">
      <div className="titled">
        <p>
          <b>
            <bdi>{authorText(change)}</bdi>
          </b>{' '}
          {changeText(change)}{' '}
          <small>
            <Ago at={at} /> · <code>{id}</code>
          </small>
        </p>
        {mayUndo(change, may) && <button onClick={undo}>Undo</button>}
      </div>
      {edits.length > 0 && <EditLines label="Edits" tense="done" edits={all ?? edits} />}
      {!all && total > edits.length && (
        <button className="inline" onClick={showAll}>
          Show all {number(total)} edits
        </button>
      )}
    </article>
  )
}
