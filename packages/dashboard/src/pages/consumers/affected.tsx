/**
 * Lists the consumers of a service that has no instance up, or would have none after the action of
 * a dialog.
 *
 * @module
 */

import { consumersText, originalName, type ServiceConsumers } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { useRead } from '../../live/use-read.ts'
import { withOriginalNames } from '../../model/names.ts'
import { count } from '../../parts/text.tsx'

/** Loads the consumers while the dialog is already usable, because the request asks every node. */
export function Affected({ env, service }: Pick<ServiceConsumers, 'env' | 'service'>): ReactNode {
  const { value, error } = useRead(() => api().consumers(service, { env, limit: 1 }), [])
  const name = originalName(service)
  return (
    <p className="caution affected" role="status">
      {value && sentencesOf(value)}
      {error && `The consumers of ${name} are not known: ${error.message}`}
      {!value && !error && `Asking who uses ${name}…`}
    </p>
  )
}

function sentencesOf(answer: ServiceConsumers): string {
  const { service, total, readAllTotal, complete } = answer
  const name = originalName(service)
  return [
    total > 0
      ? `Affected by the loss of ${name}: ${withOriginalNames(consumersText(answer))}.`
      : `No consumer of ${name} is known.`,
    readAllTotal > 0 &&
      `It may also be used by ${count(readAllTotal, 'caller')} fetching all services.`,
    !complete && 'Some callers from the last day may be missing.',
  ]
    .filter(Boolean)
    .join(' ')
}
