/**
 * The page of one session with its keys, and the parts that other pages use to show a locked key.
 *
 * @module
 */

import type { KvEntry } from '@rollcall/client/browser'
import type { Holder, KeySession, HeldKey, Need } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { useMay, writing } from '../../live/identity.ts'
import { useVersion } from '../../live/roll.ts'
import { api } from '../../live/connection.ts'
import { useEvery, useList, useRead } from '../../live/use-read.ts'
import { Action } from '../../parts/action.tsx'
import { Card, CommandCard, Facts, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { Table, type Column } from '../../parts/table.tsx'
import { Command, count, quoted, span } from '../../parts/text.tsx'

/** The polling interval for the remaining time of a lease or session. Renewals cause no events. */
export const REMAINING_MS = 5_000

export const HELD_KEY: Column<Pick<HeldKey, 'key'>> = {
  title: 'Key',
  cell: ({ key }) => <a href={to('key', { name: key })}>{key}</a>,
}
const COLUMNS = [HELD_KEY]

/**
 * A link to a session. If the principal may not read the session, the node omits its name, and the
 * link has no target.
 */
export function SessionLink({ id, name }: KeySession): ReactNode {
  return (
    <a href={name === undefined ? undefined : to('session', { id })}>
      <bdi>{name || id}</bdi>
    </a>
  )
}

/**
 * Returns the session that holds a key. The id is available at once, the other fields after a read.
 */
export function useHolder(entry: KvEntry | null | undefined): KeySession | undefined {
  const { key = '', session } = entry ?? {}
  const { value } = useRead(
    async () => session && (await api().holders.keys({ prefix: key, limit: 1 })).keys[0]?.session,
    [session?.id],
  )
  return value?.id === session?.id ? value : session
}

export function heldSentence({ id, name, node }: KeySession): string {
  return `The session ${quoted(name || id)}${node ? ` on ${quoted(node)}` : ''} holds this key as a lock.`
}

export function ttlText({ ttlMs }: Pick<Holder, 'ttlMs'>): string {
  return ttlMs === undefined ? 'none' : span(ttlMs)
}

/**
 * Returns the right that is needed to end a lease or session. Only an operator sees the leases and
 * sessions of other principals.
 */
export function useEnding(): Need {
  const own = (['keys', 'coordination'] as const).map((area) =>
    writing(area, '', { below: 'some' }),
  )
  return own.find(useMay()) ?? writing('operator', '')
}

export function SessionPage({ id = '' }: Params): ReactNode {
  const { value: session, error } = useRead(
    () => api().holders.session(id),
    [useVersion('leases'), useEvery(REMAINING_MS)],
  )
  const keys = useList(() => api().holders.everyKey({ session: id }), [useVersion('keys')])
  const ending = useEnding()
  const held = keys.value && !keys.more ? count(keys.value.length, 'key') : 'its keys'
  return (
    <Page
      title={session?.name || `Session ${id}`}
      above={<a href={to('leases')}>Leases and sessions</a>}
      lead={
        session &&
        (session.remainingMs === undefined
          ? 'This session has no time to live. It keeps its keys until it is ended, even if its client has stopped.'
          : `This session expires in ${span(session.remainingMs)} unless it is renewed. Each renewal lasts twice its time to live.`)
      }
      error={error}
      actions={
        session && (
          <Action
            needs={ending}
            label="End session"
            effect={`This ends the session, and ${session.atEnd}s ${held}. After ${span(session.lockDelayMs)}, other clients can take its locks, possibly before the session's client has stopped.`}
            run={() => api().holders.endSession(id)}
            done={`Ended session ${quoted(session.name || id)}.`}
            next={to('leases')}
          />
        )
      }
      aside={
        session && (
          <>
            <Card title="Session">
              <Facts
                of={{
                  Id: id,
                  Protocol: session.protocol,
                  Node: session.node,
                  Owner: session.owner,
                  'Time to live': ttlText(session),
                  'At its end': `${session.atEnd}s its keys`,
                  'Lock delay': `after its end, its keys cannot be locked for ${span(session.lockDelayMs)}`,
                }}
              />
            </Card>
            <CommandCard>
              <Command verb="session get" args={[id]} />
            </CommandCard>
          </>
        )
      }
    >
      {session && (
        <Table
          label="Keys"
          rows={keys}
          columns={COLUMNS}
          keyOf={({ key }) => key}
          empty="It holds no keys."
        />
      )}
    </Page>
  )
}
