/**
 * The keys of a folder, and the search in their names or values.
 *
 * @module
 */

import { useMemo, type ReactNode } from 'react'
import type { KvPage, ListedKey } from '@rollcall/client/browser'
import { KEY_FORMATS, keyFormatOf } from '@rollcall/protocol'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { useTotal, useVersion } from '../../live/roll.ts'
import { useList } from '../../live/use-read.ts'
import { SEPARATOR } from '../../model/key-text.ts'
import { Select } from '../../parts/fields.tsx'
import { Filter, Page } from '../../parts/page.tsx'
import { refine, to, type Params } from '../../parts/route.ts'
import { useSelection } from '../../parts/selection.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { count, size } from '../../parts/text.tsx'
import { LeaseLink } from '../coordination/leases.tsx'
import { SessionLink } from '../coordination/sessions.tsx'
import { Above, Changed } from './key-parts.tsx'
import { ListedTasks } from './key-selection.tsx'
import { KeyTasks } from './key-tasks.tsx'
import { ValueSearch } from './value-search.tsx'

// With one entry module, both pages are built into one script, which compresses better than two.
export { KeyPage } from './key.tsx'

const PAGE = 1_000
const LISTED = { keysOnly: true, details: true } as const

/** A folder has only its path, as `key`. */
type Row = Partial<ListedKey> & Pick<ListedKey, 'key'>

function columnsIn(folder: string): readonly Column<Row>[] {
  return [
    {
      title: 'Key',
      cell: ({ key, modRevision, lease, session }) => (
        <>
          <a href={to(modRevision === undefined ? 'keys' : 'key', { name: key })}>
            {key.slice(folder.length) || key}
          </a>
          {session && (
            <small>
              locked by session <SessionLink {...session} />
            </small>
          )}
          {lease && (
            <small>
              expires with lease <LeaseLink id={lease} />
            </small>
          )}
        </>
      ),
    },
    {
      title: 'Format',
      width: '6.5rem',
      look: 'end wide',
      cell: ({ key, flags, modRevision }) => {
        const format = keyFormatOf(key, flags)
        return modRevision === undefined ? 'folder' : format && KEY_FORMATS[format]
      },
    },
    {
      title: 'Size',
      width: '7rem',
      look: 'end wide',
      cell: ({ bytes }) => bytes !== undefined && size(bytes),
    },
    {
      title: 'Changed',
      width: '32%',
      look: 'end',
      cell: ({ changed }) => changed && <Changed {...changed} />,
    },
  ]
}

/** Lists a folder. Within each page of the node's response, the subfolders come first. */
async function* rowsIn(prefix: string): AsyncIterable<Row> {
  const query = { prefix, ...LISTED, separator: SEPARATOR, limit: PAGE }
  let cursor: string | null = null
  do {
    const page: KvPage = await api().kv.list({ ...query, ...(cursor && { cursor }) })
    yield* (page.folders ?? []).map((key) => ({ key }))
    yield* page.entries
    cursor = page.next
  } while (cursor)
}

/** Shows a folder, or what the filter finds in and below it. */
export function KeysPage({ name: prefix = '', q = '', mode }: Params): ReactNode {
  const total = useTotal('keys')
  const isInValues = mode === 'values'
  const [contains, text] = isInValues ? ['', q.trim()] : [q.trim(), '']
  const mayAdd = useMay()(writing('keys', prefix, { below: 'some' }))
  const lead =
    total === undefined ? 'The keys that you may read.' : `The catalog has ${count(total, 'key')}.`
  const add = (): void => {
    location.hash = to('key', { name: prefix + contains, mode: 'new' })
  }
  return (
    <Page
      title={prefix || 'Keys'}
      above={prefix && <Above name={prefix} />}
      lead={prefix ? 'The filter also searches the folders below.' : lead}
      actions={
        <>
          <Filter label={isInValues ? 'Search in values' : 'Filter keys'} />
          <Select
            aria-label="Where to search"
            options={Object.entries({ '': 'in names', values: 'in values' })}
            value={isInValues ? mode : ''}
            onChange={(chosen) => refine({ mode: chosen })}
          />
          {mayAdd && <button onClick={add}>Add key</button>}
        </>
      }
    >
      <div className="tabs tasks">
        <KeyTasks name={prefix} />
        <a href={to('changes', { kind: 'key', prefix, since: '24h' })}>Recent changes</a>
      </div>
      {text ? <ValueSearch key={text} {...{ prefix, text }} /> : <Keys {...{ prefix, contains }} />}
    </Page>
  )
}

function Keys({
  prefix,
  contains,
}: {
  readonly prefix: string
  readonly contains: string
}): ReactNode {
  const rows = useList<Row>(
    () => (contains ? api().kv.every({ prefix, contains, ...LISTED }) : rowsIn(prefix)),
    [contains, useVersion('keys')],
  )
  const columns = useMemo(() => columnsIn(prefix), [prefix])
  const selection = useSelection(rows.value, rowKeyOf, ({ key }) => key)
  return (
    <>
      <ListedTasks folder={prefix} selection={selection} />
      <Table
        selection={selection}
        label="Keys"
        rows={rows}
        columns={columns}
        keyOf={({ key }) => key}
        empty={contains ? 'No key matches.' : 'There are no keys here.'}
      />
    </>
  )
}

/**
 * Returns a row's key for the selection. A key may have the same name as a folder, and selecting
 * that key must not select the folder when the filter changes.
 */
function rowKeyOf({ key, modRevision }: Row): string {
  return `${modRevision === undefined ? 'folder' : 'key'} ${key}`
}
