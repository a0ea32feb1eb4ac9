/**
 * Formats the health checks of instances, as a table or as a single cell.
 *
 * @module
 */

import { CHECKS_METADATA_KEY, shownName, type Instance } from '@rollcall/protocol'
import type { Io } from '../../context.ts'
import { sectionLines, timeText, withUsed } from '../../io/output.ts'
import { formatDuration } from '../../options/durations.ts'

const HEADINGS = ['INSTANCE', 'CHECK', 'STATE']
const OPTIONAL = ['TTL', 'SINCE', 'REPORTED BY', 'NOTE']

/** Returns an empty line and a row for each check; nothing if there is no check. */
export function checkLines(instances: readonly Instance[], io: Io): string[] {
  const rows = instances.flatMap(rowsOf)
  return sectionLines(...withUsed(HEADINGS, OPTIONAL, rows), io)
}

/** `disk warning (nearly full); web passing` */
export function checksCell(instance: Instance): string {
  const texts = rowsOf(instance).map(([, check, state, ...others]) => {
    const note = others.at(-1)
    return `${check}${state === '-' ? '' : ` ${state}`}${note === '-' ? '' : ` (${note})`}`
  })
  return texts.join('; ') || '-'
}

function rowsOf({ id, checkStates = [], metadata, statusReason = '-' }: Instance): string[][] {
  const targets = metadata[CHECKS_METADATA_KEY]
  // Checks without states of their own share the status of the instance, and its reason.
  if (checkStates.length === 0) {
    return targets ? [[shownName(id), targets, '-', '-', '-', '-', statusReason]] : []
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
