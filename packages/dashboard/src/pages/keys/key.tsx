/**
 * One key, with tabs for its value, its history and its watchers.
 *
 * @module
 */

import { useMemo, useState, type ReactNode } from 'react'
import type { KeySession } from '@rollcall/protocol'
import { readKey, type KeyRead } from './read-key.ts'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { useVersion } from '../../live/roll.ts'
import { useRead } from '../../live/use-read.ts'
import { editableText } from '../../model/key-text.ts'
import { Action } from '../../parts/action.tsx'
import { AuditLink } from '../../parts/audit-link.tsx'
import { CommandCard, Failure, Page } from '../../parts/page.tsx'
import { RecentChanges } from '../../parts/recent-changes.tsx'
import { refine, to, type Params } from '../../parts/route.ts'
import { Command, quoted, size } from '../../parts/text.tsx'
import { arrivalOf, useWatchers, Watchers } from '../consumers/watchers.tsx'
import { LeaseLink } from '../coordination/leases.tsx'
import { heldSentence, SessionLink, useHolder } from '../coordination/sessions.tsx'
import { rulesSet, UndoWarning } from './history-offer.tsx'
import { KeyEditor } from './key-editor.tsx'
import { KeyHistory } from './key-history.tsx'
import { Above, Changed } from './key-parts.tsx'
import { KeyTasks } from './key-tasks.tsx'
import { NewKeyPage } from './new-key.tsx'

const HEX_BYTES = 1_024
const CHANGED =
  'Another client has changed this key since you began to edit it. The review merges both changes if it can.'

export function KeyPage({ mode, ...params }: Params): ReactNode {
  return mode === 'new' ? <NewKeyPage start={params.name ?? ''} /> : <StoredKey {...params} />
}

function StoredKey({ name = '', tab: asked, line, since, until }: Params): ReactNode {
  const { value: latest, error } = useRead(
    () => readKey(name),
    [useVersion('keys'), rulesSet.use()],
  )
  // During an edit, keep the key's state from when the edit began, even if the key changes or the
  // node fails.
  const [edited, setEdited] = useState<KeyRead>()
  const read = edited ?? latest
  const entry = read?.entry
  const holder = useHolder(entry)
  const text = useMemo(() => entry && editableText(entry.value), [entry])
  const watchers = useWatchers(name, latest?.history.modRevision)
  const tab = !edited && (asked === 'history' || asked === 'watchers') ? asked : ''
  const facts = read && { ...read, holder, isText: text !== undefined }
  const edit = (): void => {
    refine({ tab: '' })
    setEdited(read)
  }
  const link = (one: typeof tab, label: string, note?: string): ReactNode => (
    <a href={to('key', { name, tab: one })} aria-current={one === tab}>
      {label} {note && <b>{note}</b>}
    </a>
  )
  return (
    <Page
      title={name}
      above={<Above name={name} />}
      lead={facts && <Lead {...facts} />}
      error={error}
      actions={
        !edited && (
          <>
            {facts && <Actions {...facts} onEdit={edit} />}
            {entry && <KeyTasks name={name} />}
            <AuditLink area="keys" name={name} />
          </>
        )
      }
      aside={!edited && <Aside name={name} />}
    >
      {!edited && (
        <div className="tabs">
          {link('', 'Value')}
          {link('history', 'History')}
          {link('watchers', 'Watchers', arrivalOf(watchers.value))}
        </div>
      )}
      {latest && latest.entry?.modRevision !== entry?.modRevision && (
        <Failure error={{ message: CHANGED }} />
      )}
      {tab === '' && read && text !== undefined && (
        <KeyEditor
          {...{ name, read, latest, text, line }}
          isEditing={Boolean(edited)}
          onEnd={() => setEdited(undefined)}
        />
      )}
      {tab === '' && entry && text === undefined && <pre>{hexOf(entry.value)}</pre>}
      {tab === 'history' && read && <KeyHistory {...{ name, read, since, until }} />}
      {tab === 'watchers' && <Watchers name={name} {...watchers} />}
    </Page>
  )
}

function hexOf(bytes: Uint8Array): string {
  const start = bytes.subarray(0, HEX_BYTES)
  return Array.from(start, (byte) => byte.toString(16).padStart(2, '0')).join(' ')
}

function Aside({ name }: { readonly name: string }): ReactNode {
  return (
    <>
      <RecentChanges of={{ name }} />
      <CommandCard>
        <Command verb="kv get" args={[name]} />
      </CommandCard>
    </>
  )
}

interface KeyProps extends KeyRead {
  readonly holder: KeySession | undefined
  readonly isText: boolean
}

function Lead({ entry, history, holder, isText }: KeyProps): ReactNode {
  return (
    <>
      {entry ? `It has ${size(entry.value.length)}. ` : 'This key does not exist. '}
      {history.changed && (
        <>
          {history.modRevision === 0 ? 'It was deleted' : 'It last changed'}{' '}
          <Changed {...history.changed} />.{' '}
        </>
      )}
      {entry?.lease && (
        <>
          It expires with lease <LeaseLink id={entry.lease} />.{' '}
        </>
      )}
      {holder && (
        <>
          The session <SessionLink {...holder} /> holds it as a lock.{' '}
        </>
      )}
      {entry &&
        !isText &&
        'The value is not UTF-8 text, so it cannot be edited here. Its start is shown in hexadecimal.'}
    </>
  )
}

function Actions({
  entry,
  history,
  holder,
  isText,
  onEdit,
}: KeyProps & { readonly onEdit: () => void }): ReactNode {
  const may = useMay()
  if (!entry) return undefined
  const { key, modRevision: ifRevision } = entry
  return (
    <>
      {may(writing('keys', key)) && isText && <button onClick={onEdit}>Edit</button>}
      <Action
        needs={writing('keys', key)}
        label="Delete"
        effect={`This deletes ${quoted(key)}, unless another client changes it first.`}
        warning={
          holder &&
          `${heldSentence(holder)} A delete frees the lock at once, possibly before the session's client has stopped.`
        }
        run={(_, attempt) => api().kv.delete(key, { ifRevision, ...attempt })}
        done={`Deleted ${quoted(key)}.`}
      >
        <UndoWarning entry={entry} hasHistory={history.keeps > 0} />
      </Action>
    </>
  )
}
