/**
 * Formats the health checks of instances, as a table or as a single cell.
 *
 * @module
 */

import {
  CHECKS_METADATA_KEY,
  shownName,
  type Instance,
  type InstanceStatus,
} from '@rollcall/protocol'
import type { Io } from '../../context.ts'
import { sectionLines, timeText, withUsed } from '../../io/output.ts'
import { formatDuration } from '../../options/durations.ts'

const HEADINGS = ['INSTANCE', 'CHECK', 'STATE']
const OPTIONAL = ['TTL', 'SINCE', 'REPORTED BY', 'NOTE']
/** The state of the checks that lead to each status. */
const STATE_OF: Partial<Record<InstanceStatus, string>> = {
  up: 'passing',
  starting: 'starting',
  down: 'critical',
}

/** Returns an empty line and a row for each check; nothing if there is no check. */
export function checkLines(instances: readonly Instance[], io: Io): string[] {
  const rows = instances.flatMap(rowsOf)
  return sectionLines(...withUsed(HEADINGS, OPTIONAL, rows), io)
}

/** `disk warning (nearly full); web passing` */
export function checksCell(instance: Instance): string {
  // The cell is in the same row as the status, so it omits a state that follows from the status.
  const hasStates = Boolean(instance.checkStates?.length)
  const texts = rowsOf(instance).map(([, check, state, ...others]) => {
    const note = others.at(-1)
    return `${check}${hasStates ? ` ${state}` : ''}${note === '-' ? '' : ` (${note})`}`
  })
  return texts.join('; ') || '-'
}

function rowsOf(instance: Instance): string[][] {
  const { id, checkStates = [], metadata, statusReason = '-' } = instance
  const targets = metadata[CHECKS_METADATA_KEY]
  // Checks without states of their own share the status of the instance, and its reason.
  if (checkStates.length === 0) {
    const state = STATE_OF[instance.clientValues?.status ?? instance.status] ?? '-'
    return targets ? [[shownName(id), targets, state, '-', '-', '-', statusReason]] : []
  }
  return checkStates.map(({ id: check, ofNode, status, ttlMs, since, reportedBy = '-', note }) => [
    shownName(id),
    ofNode === undefined ? check : `${check} of node ${ofNode}`,
    status,
    ttlMs === undefined ? '-' : formatDuration(ttlMs),
    since === undefined ? '-' : timeText(since),
    reportedBy,
    note || '-',
  ])
}
