/**
 * The risks and notes of all nodes, as `rollcall doctor` prints them.
 *
 * @module
 */

import type { ClusterDiagnosis } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import type { Read } from '../../live/use-read.ts'
import { Card, Failure } from '../../parts/page.tsx'
import { count, Sentence } from '../../parts/text.tsx'

export function Findings({ value, error }: Read<ClusterDiagnosis>): ReactNode {
  // An earlier "no risks" must not stay on the page when the check fails.
  if (error || !value) return <Failure error={error} />
  const { checks, risks, notes, observations } = value
  return (
    <Card title="Risks">
      {risks.length === 0 && (
        <p className="soft">
          {count(checks.length, 'check')} at {count(observations.length, 'node')} found none.
        </p>
      )}
      {risks.map(({ nodes, message }) => (
        <p key={message}>
          {nodes.length > 0 && <b>{nodes.join(', ')}: </b>}
          <Sentence text={message} />
        </p>
      ))}
      {notes.map((note) => (
        <p key={note} className="soft">
          <Sentence text={note} />
        </p>
      ))}
    </Card>
  )
}
