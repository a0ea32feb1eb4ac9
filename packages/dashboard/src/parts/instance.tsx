/**
 * The cells that describe an instance, in the tables of a service and of a machine.
 *
 * @module
 */

import type { OverdueInstance } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { now } from '../live/use-read.ts'
import { badgesOf, shownStateOf, type ShownInstance } from '../model/health.ts'
import { State } from './squares.tsx'
import { count, span, words } from './text.tsx'

interface Props {
  readonly instance: ShownInstance
}

/** Check notes are truncated to this length. The instance's page shows the whole note. */
const NOTE_LENGTH = 100

export function overdueText(instances: number): string {
  return `${count(instances, 'heartbeat')} ${instances === 1 ? 'is' : 'are'} overdue`
}

export function Silence({
  lastRenewedAt,
  expiresAt,
  status,
}: OverdueInstance & Pick<ShownInstance, 'status'>): ReactNode {
  const nowMs = now.use()
  return (
    <small>
      {lastRenewedAt !== undefined && `no heartbeat for ${span(nowMs - lastRenewedAt)}; `}
      still listed as {words(status)}, expires in {span(expiresAt - nowMs)}
    </small>
  )
}

/**
 * Notes that an operator has overridden a field. `own` is the client's value: null if the client
 * has no value, and undefined if the field is not overridden.
 */
export function SetByOperator({
  own,
}: {
  readonly own: string | number | null | undefined
}): ReactNode {
  if (own === undefined) return undefined
  return (
    <small>set by an operator; its client has {own === null ? 'none' : <bdi>{own}</bdi>}</small>
  )
}

export function Status({ instance }: Props): ReactNode {
  return (
    <>
      <State state={shownStateOf(instance)} />
      {instance.overdue && <Silence {...instance.overdue} status={instance.status} />}
      {instance.statusReason && (
        <small className={instance.status === 'down' ? 'reason' : undefined}>
          <bdi>{instance.statusReason}</bdi>
        </small>
      )}
      {instance.checkStates?.map(({ id, status, note }) => (
        <small key={id}>
          <bdi>{id}</bdi>: {status}
          {note && !instance.statusReason?.includes(note) && (
            <bdi>, {note.length > NOTE_LENGTH ? `${note.slice(0, NOTE_LENGTH)}…` : note}</bdi>
          )}
        </small>
      ))}
    </>
  )
}

export function Badges({ instance }: Props): ReactNode {
  return badgesOf(instance).map((badge) => <small key={badge}>{badge}</small>)
}
