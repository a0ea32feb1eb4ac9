/**
 * Says that a key has no history, and offers to turn it on.
 *
 * @module
 */

import { useState, type ReactNode } from 'react'
import type { KvEntry } from '@rollcall/client/browser'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { Store } from '../../live/store.ts'
import { useRead } from '../../live/use-read.ts'
import { historyPrefixOf } from '../../model/key-text.ts'
import { focus } from '../../parts/dom.ts'
import { Failure } from '../../parts/page.tsx'
import { Command, count, quoted } from '../../parts/text.tsx'

/** The same number of versions as `rollcall kv retention set` keeps by default. */
const VERSIONS = 10

/** Counts the retention rules that this tab has set. The stream does not report such changes. */
export const rulesSet = new Store(0)

interface UndoProps {
  readonly entry: KvEntry
  /**
   * Whether the key had a history when the page read it. The dialog starts with this value, so that
   * the warning does not appear late and move the buttons.
   */
  readonly hasHistory: boolean
}

/**
 * The warning in a dialog that overwrites or deletes a value. Hidden if the change can be undone.
 */
export function UndoWarning({ entry, hasHistory }: UndoProps): ReactNode {
  const [prefix, setPrefix] = useState<string>()
  const { value: latest } = useRead(() => api().kv.history(entry.key), [])
  if (entry.lease)
    return <p className="caution">This cannot be undone: a value with a lease has no history.</p>
  if (prefix === undefined && (latest ? latest.keeps > 0 : hasHistory)) return undefined
  return prefix === undefined ? (
    <div className="caution">
      <p>
        <b>History is off for this key</b>, so this change cannot be undone.
      </p>
      <HistoryOffer name={entry.key} onDone={setPrefix} />
    </div>
  ) : (
    <p className="caution done" tabIndex={-1} ref={focus}>
      History is on for keys that start with {quoted(prefix)}, so this change can be undone.
    </p>
  )
}

export function HistoryOffer({
  name,
  onDone,
}: {
  readonly name: string
  readonly onDone?: (prefix: string) => void
}): ReactNode {
  const maySet = useMay()(writing('operator', ''))
  const { value: retention } = useRead(
    async () => (maySet ? await api().kv.retention.list() : undefined),
    [maySet],
  )
  const [error, setError] = useState<Error>()
  const prefix = historyPrefixOf(name, retention?.rules ?? [])
  if (!maySet)
    return (
      <p className="soft">
        An operator can turn it on:
        <Command verb="kv retention set" args={[prefix]} />
      </p>
    )
  const turnOn = async (): Promise<void> => {
    const { rules } = await api().kv.retention.list()
    const rule = await api().kv.retention.set(historyPrefixOf(name, rules), VERSIONS)
    rulesSet.set(rulesSet.value + 1)
    onDone?.(rule.prefix)
  }
  return (
    <>
      <p className="offer">
        <button type="button" onClick={() => void turnOn().catch(setError)}>
          Turn history on
        </button>
        <small>
          Keeps {count(VERSIONS, 'earlier version')} of each key that starts with {quoted(prefix)}.
          Anyone who may read a key can read its versions, even after it is deleted.
        </small>
      </p>
      <Failure error={error} />
    </>
  )
}
