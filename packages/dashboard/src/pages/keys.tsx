/**
 * Keys by prefix, one key, and their changes since the dashboard was opened.
 *
 * @module
 */

import type { KvEntry, ListedKey } from '@rollcall/client/browser'
import type { ReactNode } from 'react'
import { writing } from '../live/identity.ts'
import { keyChanges, useTotal, useVersion } from '../live/roll.ts'
import { api } from '../live/session.ts'
import { useFiltered, useRead } from '../live/use-read.ts'
import { matcher } from '../model/filter.ts'
import { Action } from '../parts/action.tsx'
import { Card, Filter, Page } from '../parts/page.tsx'
import { to, type Params } from '../parts/route.ts'
import { Table, type Column } from '../parts/table.tsx'
import { Ago, Command, count, quoted, size } from '../parts/text.tsx'
import { LeaseLink } from './leases.tsx'

const CHANGES_MAX = 50
const HEX_BYTES = 1_024

const COLUMNS: readonly Column<ListedKey>[] = [
  { title: 'Key', cell: ({ key }) => <a href={to('key', { name: key })}>{key}</a> },
  {
    title: 'Lease',
    width: '11rem',
    look: 'end wide',
    cell: ({ lease }) => lease && <LeaseLink id={lease} />,
  },
  { title: 'Revision', width: '11rem', look: 'end wide', cell: ({ modRevision }) => modRevision },
]

export function KeysPage({ q = '' }: Params): ReactNode {
  const total = useTotal('keys')
  const keys = useFiltered<ListedKey>(
    {
      typed: q,
      all: () => api().kv.every({ keysOnly: true }),
      indexed: [() => api().kv.every({ prefix: q, keysOnly: true }), 'the start of a key'],
      textsOf: ({ key, lease }) => [key, lease || undefined],
      keyOf: ({ key }) => key,
    },
    [useVersion('keys')],
  )
  return (
    <Page
      title="Keys"
      lead={
        total === undefined
          ? 'The keys that you may read.'
          : `The catalog has ${count(total, 'key')}.`
      }
      actions={
        <>
          <Filter label="Filter keys" />
          <Action
            needs={writing('keys', '', { below: 'some' })}
            label="Add key"
            effect="This creates one key. It never replaces an existing one."
            fields={[
              { label: 'Key', value: q },
              { label: 'Value', kind: 'lines' },
            ]}
            run={async (key, value) => {
              if (await api().kv.get(key))
                throw new Error(`${quoted(key)} exists already; edit it on its page.`)
              await api().kv.put(key, value, { ifRevision: 0 })
              return `Created ${quoted(key)}.`
            }}
          />
        </>
      }
      aside={<Changes matches={matcher<string>(q, (key) => [key])} />}
    >
      <Table
        label="Keys"
        rows={keys}
        columns={COLUMNS}
        keyOf={({ key }) => key}
        empty="No key matches."
      />
    </Page>
  )
}

export function KeyPage({ name = '' }: Params): ReactNode {
  const { value: entry, error } = useRead(
    async () => (await api().kv.get(name)) ?? null,
    [useVersion('keys')],
  )
  const text = entry ? textOf(entry.value) : undefined
  return (
    <Page
      title={name}
      above={<a href={to('keys')}>Keys</a>}
      lead={
        entry === null
          ? 'This key does not exist.'
          : entry && (
              <>
                {size(entry.value.length)} at revision {entry.modRevision}.{' '}
                {entry.lease && (
                  <>
                    It ends with lease <LeaseLink id={entry.lease} />.{' '}
                  </>
                )}
                {text === undefined &&
                  'The value is not text, so its start is shown in hexadecimal.'}
              </>
            )
      }
      error={error}
      actions={entry && <Actions entry={entry} text={text} />}
      aside={
        <>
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
    </Page>
  )
}

function Actions({
  entry: { key, lease, modRevision: ifRevision },
  text,
}: {
  readonly entry: KvEntry
  readonly text: string | undefined
}): ReactNode {
  const condition = `${quoted(key)}, if it still has the revision ${ifRevision}.`
  return (
    <>
      {text !== undefined && (
        <Action
          needs={writing('keys', key)}
          label="Edit"
          effect={`This replaces the value of ${condition}`}
          fields={[{ label: 'Value', kind: 'lines', value: text }]}
          run={async (edited) => {
            // A text field turns each end of a line into a line feed.
            const value = text.includes('\r\n') ? edited.replaceAll('\n', '\r\n') : edited
            const { modRevision } = await api().kv.put(key, value, {
              ifRevision,
              ...(lease && { lease }),
            })
            return `Saved ${quoted(key)} at revision ${modRevision}.`
          }}
        />
      )}
      <Action
        needs={writing('keys', key)}
        label="Delete"
        effect={`This deletes ${condition}`}
        run={async () => {
          await api().kv.delete(key, { ifRevision })
          return `Deleted ${quoted(key)}.`
        }}
      />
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

/** Returns undefined unless the bytes are UTF-8. */
function textOf(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes)
  } catch {
    return undefined
  }
}
