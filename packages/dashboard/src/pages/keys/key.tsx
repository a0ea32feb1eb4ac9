/**
 * One key, with tabs for its value, its history and its watchers.
 *
 * @module
 */

import type { ReactNode } from 'react'
import type { KeySession } from '@rollcall/protocol'
import { readKey, type KeyRead } from '../../live/catalog.ts'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { useVersion } from '../../live/roll.ts'
import { useRead } from '../../live/use-read.ts'
import { editableText } from '../../model/key-text.ts'
import { Action } from '../../parts/action.tsx'
import { AuditLink } from '../../parts/audit-link.tsx'
import { Card, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { Command, quoted, size } from '../../parts/text.tsx'
import { Watchers } from '../consumers/watchers.tsx'
import { LeaseLink } from '../coordination/leases.tsx'
import { heldSentence, SessionLink, useHolder } from '../coordination/sessions.tsx'
import { rulesSet, UndoWarning } from './history-offer.tsx'
import { editKey } from './key-editor.tsx'
import { KeyHistory, LastChange } from './key-history.tsx'
import { Above, Changes } from './key-parts.tsx'
import { KeyTasks } from './key-tasks.tsx'

const HEX_BYTES = 1_024

export function KeyPage({ name = '', tab: asked, since, until }: Params): ReactNode {
  const { value: read, error } = useRead(() => readKey(name), [useVersion('keys'), rulesSet.use()])
  const entry = read?.entry
  const holder = useHolder(entry)
  const text = entry && editableText(entry.value)
  const tab = asked === 'history' || asked === 'watchers' ? asked : ''
  const link = (one: typeof tab, label: string): ReactNode => (
    <a href={to('key', { name, tab: one })} aria-current={one === tab}>
      {label}
    </a>
  )
  return (
    <Page
      title={name}
      above={<Above name={name} />}
      lead={read && <Lead {...read} holder={holder} isText={text !== undefined} />}
      error={error}
      actions={
        <>
          {read && <Actions {...read} holder={holder} isText={text !== undefined} />}
          {entry && <KeyTasks name={name} />}
          <AuditLink area="keys" name={name} />
        </>
      }
      aside={
        <>
          <Changes matches={(key) => key === name} />
          <Card title="On the command line">
            <Command verb="kv get" args={[name]} />
          </Card>
        </>
      }
    >
      <div className="tabs">
        {link('', 'Value')}
        {link('history', 'History')}
        {link('watchers', 'Watchers')}
      </div>
      {tab === '' && entry && (
        <pre>
          {text ??
            Array.from(entry.value.subarray(0, HEX_BYTES), (byte) =>
              byte.toString(16).padStart(2, '0'),
            ).join(' ')}
        </pre>
      )}
      {tab === 'history' && read && <KeyHistory {...{ name, read, since, until }} />}
      {tab === 'watchers' && <Watchers name={name} />}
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
