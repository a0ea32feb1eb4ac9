/**
 * The keys of a folder.
 *
 * @module
 */

import { useMemo, type ReactNode } from 'react'
import type { KvPage, ListedKey } from '@rollcall/client/browser'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { useTotal, useVersion } from '../../live/roll.ts'
import { useList } from '../../live/use-read.ts'
import { matcher } from '../../model/filter.ts'
import { SEPARATOR } from '../../model/key-text.ts'
import { Filter, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { Table, type Column } from '../../parts/table.tsx'
import { count } from '../../parts/text.tsx'
import { LeaseLink } from '../coordination/leases.tsx'
import { SessionLink } from '../coordination/sessions.tsx'
import { editKey } from './key-editor.tsx'
import { Above, Changes } from './key-parts.tsx'
import { KeyTasks } from './key-tasks.tsx'

// One entry makes one script for both pages, which compresses better than two.
export { KeyPage } from './key.tsx'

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
      <div className="tabs tasks">
        <KeyTasks name={prefix} />
      </div>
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
