/**
 * The changes of resources: who has changed what and when, with the old and new values.
 *
 * @module
 */

import type { ResourceHistoryQuery } from '@rollcall/client/browser'
import { authorText, changeText, type ResourceChange, type ResourceEdit } from '@rollcall/protocol'
import { useState, type ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { useVersion } from '../../live/roll.ts'
import { useRead } from '../../live/use-read.ts'
import { outcome } from '../../parts/action.tsx'
import { openDialog } from '../../parts/dialog.tsx'
import { Failure } from '../../parts/page.tsx'
import { Ago, number } from '../../parts/text.tsx'
import type * as Inventory from '../transfer/with-inventory.ts'
import { EditLines } from './edit-lines.tsx'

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
    </section>
  )
}

function Change({ change }: { readonly change: ResourceChange }): ReactNode {
  const { id, at, counts, edits } = change
  const may = useMay()
  const [all, setAll] = useState<readonly ResourceEdit[]>()
  const total = counts.reduce((sum, { count }) => sum + count, 0)
  const mayUndo = edits.some(({ ns }) => ns !== null && may(writing('namespaces', ns)))
  const undo = withUndo(({ UndoForm }) => {
    openDialog('Undo', <UndoForm id={id} />, { savesNothing: true })
  })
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
        {mayUndo && <button onClick={undo}>Undo</button>}
      </div>
      <EditLines label="Edits" tense="done" edits={all ?? edits} />
      {!all && total > edits.length && (
        <button className="inline" onClick={showAll}>
          Show all {number(total)} edits
        </button>
      )}
    </article>
  )
}

/** Returns a handler that first loads the script of the undo. */
function withUndo(use: (inventory: typeof Inventory) => void | Promise<void>): () => void {
  return () => {
    outcome.set('')
    import('../transfer/with-inventory.ts')
      .then(use)
      .catch(({ message }: Error) => outcome.set(`Reading the change failed: ${message}`))
  }
}
