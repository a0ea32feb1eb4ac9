/**
 * The link from a subject to its lines in the audit log.
 *
 * @module
 */

import type { AuditArea } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { readingSome, useMay } from '../live/identity.ts'
import { to } from './route.ts'

type Subject =
  | { readonly area: AuditArea; readonly name: string; readonly env?: string }
  | { readonly principal: string }

/** A link to the audit log. Hidden if the principal may not read the log. */
export function AuditLink(subject: Subject): ReactNode {
  return useMay()(readingSome('operator')) && <a href={to('audit', subject)}>Audit log</a>
}
