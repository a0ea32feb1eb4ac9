/**
 * Keys by prefix, one key, and their changes since the dashboard was opened.
 *
 * @module
 */

import { Fragment, useMemo, type ReactNode } from 'react'
import type { KvPage, ListedKey } from '@rollcall/client/browser'
import type { KeySession } from '@rollcall/protocol'
import { readKey, type KeyRead } from '../../live/catalog.ts'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { keyChanges, useTotal, useVersion } from '../../live/roll.ts'
import { useList, useRead } from '../../live/use-read.ts'
import { matcher } from '../../model/filter.ts'
import { foldersAbove, SEPARATOR, editableText } from '../../model/key-text.ts'
import { Action } from '../../parts/action.tsx'
import { AuditLink } from '../../parts/audit-link.tsx'
import { Card, Filter, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { Table, type Column } from '../../parts/table.tsx'
import { Ago, Command, count, quoted, size } from '../../parts/text.tsx'
import { Watchers } from '../consumers/watchers.tsx'
import { LeaseLink } from '../coordination/leases.tsx'
import { heldSentence, SessionLink, useHolder } from '../coordination/sessions.tsx'
import { rulesSet, UndoWarning } from './history-offer.tsx'
import { editKey } from './key-editor.tsx'
import { KeyHistory, LastChange } from './key-history.tsx'

const CHANGES_MAX = 50
const HEX_BYTES = 1_024
const PAGE = 1_000

/** A folder has only its path, as `key`. */
type Row = Partial<ListedKey> & Pick<ListedKey, 'key'>

function columnsIn(folder: string): readonly Column<Row>[] {
  return [
    {
      title: 'Key',
      cell: ({ key, modRevision }) => (
        <a href={to(modRevision === undefined ? 'keys' : 'key', { name: key })}>
          {key.slice(folder.length) || key}
        </a>
      ),
    },
    {
      title: 'Lock or lease',
      width: '14rem',
      look: 'end wide',
      cell: ({ lease, session }) => (
        <>
          {session && (
            <>
              locked by session <SessionLink {...session} />{' '}
            </>
          )}
          {lease && (
            <>
              ends with lease <LeaseLink id={lease} />
            </>
          )}
        </>
      ),
    },
    {
      title: 'Revision',
      width: '11rem',
      look: 'end wide',
      cell: ({ modRevision }) => modRevision ?? 'folder',
    },
  ]
}

/** In each page of the node, the folders come first. */
async function* rowsIn(prefix: string): AsyncIterable<Row> {
  const query = { prefix, separator: SEPARATOR, keysOnly: true, limit: PAGE }
  let cursor: string | null = null
  do {
    const page: KvPage = await api().kv.list({ ...query, ...(cursor && { cursor }) })
    yield* (page.folders ?? []).map((key) => ({ key }))
    yield* page.entries
    cursor = page.next
  } while (cursor)
}

/** Shows a folder, or the keys in and below it that the filter finds. */
export function KeysPage({ name: prefix = '', q = '' }: Params): ReactNode {
  const total = useTotal('keys')
  const contains = q.trim()
  const rows = useList<Row>(
    () => (contains ? api().kv.every({ prefix, contains, keysOnly: true }) : rowsIn(prefix)),
    [contains, useVersion('keys')],
  )
  const columns = useMemo(() => columnsIn(prefix), [prefix])
  const mayAdd = useMay()(writing('keys', prefix, { below: 'some' }))
  const matches = matcher<string>(q, (key) => [key])
  const lead =
    total === undefined ? 'The keys that you may read.' : `The catalog has ${count(total, 'key')}.`
  return (
    <Page
      title={prefix || 'Keys'}
      above={prefix && <Above name={prefix} />}
      lead={prefix ? 'The filter also searches the folders below.' : lead}
      actions={
        <>
          <Filter label="Filter keys" />
          {mayAdd && <button onClick={() => editKey(prefix + contains)}>Add key</button>}
        </>
      }
      aside={<Changes matches={(key) => key.startsWith(prefix) && matches(key)} />}
    >
      <Table
        label="Keys"
        rows={rows}
        columns={columns}
        keyOf={({ key }) => key}
        empty={contains ? 'No key matches.' : 'There are no keys here.'}
      />
    </Page>
  )
}

function Above({ name }: { readonly name: string }): ReactNode {
  return (
    <>
      <a href={to('keys')}>Keys</a>
      {foldersAbove(name).map((folder) => (
        <Fragment key={folder.path}>
          {' › '}
          <a href={to('keys', { name: folder.path })}>
            <bdi>{folder.name}</bdi>
          </a>
        </Fragment>
      ))}
    </>
  )
}

export function KeyPage({ name = '' }: Params): ReactNode {
  const { value: read, error } = useRead(() => readKey(name), [useVersion('keys'), rulesSet.use()])
  const entry = read?.entry
  const holder = useHolder(entry)
  const text = entry && editableText(entry.value)
  return (
    <Page
      title={name}
      above={<Above name={name} />}
      lead={read && <Lead {...read} holder={holder} isText={text !== undefined} />}
      error={error}
      actions={
        <>
          {read && <Actions {...read} holder={holder} isText={text !== undefined} />}
          <AuditLink area="keys" name={name} />
        </>
      }
      aside={
        <>
          <Watchers name={name} />
          <Changes matches={(key) => key === name} />
          <Card title="On the command line">
            <Command verb="kv get" args={[name]} />
          </Card>
        </>
      }
    >
      {entry && (
        <pre>
          {text ??
            Array.from(entry.value.subarray(0, HEX_BYTES), (byte) =>
              byte.toString(16).padStart(2, '0'),
            ).join(' ')}
        </pre>
      )}
      {read && <KeyHistory name={name} {...read} />}
    </Page>
  )
}

interface KeyProps extends KeyRead {
  readonly holder: KeySession | undefined
  readonly isText: boolean
}

function Lead({ entry, history, holder, isText }: KeyProps): ReactNode {
  return (
    <>
      {entry
        ? `${size(entry.value.length)} at revision ${entry.modRevision}. `
        : 'This key does not exist. '}
      <LastChange history={history} />
      {entry?.lease && (
        <>
          It ends with lease <LeaseLink id={entry.lease} />.{' '}
        </>
      )}
      {holder && (
        <>
          The session <SessionLink {...holder} /> holds it as a lock.{' '}
        </>
      )}
      {entry && !isText && 'The value is not text, so its start is shown in hexadecimal.'}
    </>
  )
}

function Actions({ entry, history, holder, isText }: KeyProps): ReactNode {
  const may = useMay()
  if (!entry) return undefined
  const { key, modRevision: ifRevision } = entry
  return (
    <>
      {may(writing('keys', key)) && isText && (
        <button onClick={() => editKey(key, { entry, history })}>Edit</button>
      )}
      <Action
        needs={writing('keys', key)}
        label="Delete"
        effect={`This deletes ${quoted(key)}, unless another client changes it first.`}
        warning={
          holder &&
          `${heldSentence(holder)} A delete frees the lock at once, possibly before its client has stopped.`
        }
        run={async () => {
          await api().kv.delete(key, { ifRevision })
          return `Deleted ${quoted(key)}.`
        }}
      >
        <UndoWarning entry={entry} hasHistory={history.keeps > 0} />
      </Action>
    </>
  )
}

function Changes({ matches }: { readonly matches: (key: string) => boolean }): ReactNode {
  const { changes, omitted } = keyChanges.use()
  const shown = changes.filter(({ key }) => matches(key)).slice(0, CHANGES_MAX)
  return (
    <Card title="Changes while this page is open">
      {shown.length === 0 && <p className="soft">None so far.</p>}
      <ol className="events">
        {shown.map(({ key, revision, at, preview }) => (
          <li key={`${revision} ${key}`}>
            <Ago at={at} />
            <div>
              <a href={to('key', { name: key })}>{key}</a>
              {preview === null ? (
                <small>deleted</small>
              ) : (
                <code className="clipped">{preview}</code>
              )}
            </div>
          </li>
        ))}
      </ol>
      {omitted > 0 && (
        <p className="soft">{count(omitted, 'change')} of any key came too fast for this list.</p>
      )}
    </Card>
  )
}
