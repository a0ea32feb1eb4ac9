/**
 * The cells that describe an instance, in the tables of a service and of a machine.
 *
 * @module
 */

import type { Instance } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { marksOf, stateOf } from '../model/health.ts'
import { State } from './squares.tsx'

interface Props {
  readonly instance: Instance
}

export function Status({ instance }: Props): ReactNode {
  return (
    <>
      <State state={stateOf(instance)} />
      {instance.statusReason && (
        <small className={instance.status === 'down' ? 'reason' : undefined}>
          <bdi>{instance.statusReason}</bdi>
        </small>
      )}
    </>
  )
}

export function Marks({ instance }: Props): ReactNode {
  return marksOf(instance).map((mark) => <small key={mark}>{mark}</small>)
}
