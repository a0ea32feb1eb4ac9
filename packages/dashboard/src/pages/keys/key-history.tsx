/**
 * The last versions of a key, each with what it changed.
 *
 * @module
 */

import { useState, type ReactNode } from 'react'
import type { KvEntry } from '@rollcall/client/browser'
import { signerText, type KvHistory, type KvVersion } from '@rollcall/protocol'
import type { KeyRead } from '../../live/catalog.ts'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { useRead } from '../../live/use-read.ts'
import { Failure } from '../../parts/page.tsx'
import { Ago, count, size } from '../../parts/text.tsx'
import { HistoryOffer } from './history-offer.tsx'
import { rollBack, ValueDifference } from './key-editor.tsx'

interface HistoryProps {
  readonly name: string
  /** Undefined if the key does not exist. */
  readonly entry: KvEntry | undefined
}

export function LastChange({ history }: { readonly history: KvHistory }): ReactNode {
  if (!history.changed) return undefined
  const { at, source, principal } = history.changed
  return (
    <>
      {history.modRevision === 0 ? 'It was deleted' : 'It last changed'}{' '}
      {source === 'unknown' && 'more than '}
      <Ago at={at} />
      {principal && <bdi>, by {signerText(history.changed)}</bdi>}.{' '}
    </>
  )
}

export function KeyHistory({
  name,
  entry,
  history,
}: HistoryProps & Pick<KeyRead, 'history'>): ReactNode {
  const { keeps, modRevision, versions } = history
  return (
    <>
      <h2>History</h2>
      {keeps === 0 ? (
        <>
          <p className="soft">History is off: earlier versions of this key are not kept.</p>
          <HistoryOffer name={name} />
        </>
      ) : (
        <p className="soft">The catalog keeps up to {count(keeps, 'earlier version')}.</p>
      )}
      {versions.map((version, at) => (
        <Version
          key={version.revision}
          {...{ name, entry, version }}
          earlier={versions[at + 1]}
          isCurrent={at === 0 && modRevision > 0}
        />
      ))}
    </>
  )
}

interface VersionProps extends HistoryProps {
  readonly version: KvVersion
  readonly earlier: KvVersion | undefined
  readonly isCurrent: boolean
}

function Version(props: VersionProps): ReactNode {
  const { revision, at, principal, deleted, bytes } = props.version
  const [isOpen, setOpen] = useState(false)
  return (
    <details className="version" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        <b>{at === undefined ? 'Time unknown' : <Ago at={at} />}</b>
        {principal && <bdi> by {signerText(props.version)}</bdi>}
        {props.isCurrent && ', current'}{' '}
        <span className="soft">
          {deleted ? 'deleted' : size(bytes)}, revision {revision}
        </span>
      </summary>
      {isOpen && <Change {...props} />}
    </details>
  )
}

function Change({ name, entry, version, earlier, isCurrent }: VersionProps): ReactNode {
  const mayWrite = useMay()(writing('keys', name))
  const valueOf = async (one: KvVersion | undefined): Promise<Uint8Array | undefined> =>
    one?.hasValue ? (await api().kv.version(name, one.revision)).value : undefined
  const { value: values, error } = useRead(
    () => Promise.all([valueOf(earlier), valueOf(version)]),
    [earlier?.revision],
  )
  if (!values) return <Failure error={error} />
  const [before, after] = values
  if (!after && !version.deleted) return <p className="soft">This value was not kept.</p>
  return (
    <>
      <ValueDifference before={before} after={after} />
      {after && !isCurrent && mayWrite && (
        <button
          onClick={() => rollBack({ key: name, value: after, base: entry, hasHistory: true })}
        >
          Roll back to this version
        </button>
      )}
    </>
  )
}
