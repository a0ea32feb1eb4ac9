/**
 * Notes what one failure could cost. Each of these states may be intended, as in a test cluster.
 *
 * @module
 */

import type { Cause } from './cause.ts'
import type { ClusterFacts } from './cluster-facts.ts'
import { groupsBy, listed, spanText } from './phrases.ts'

/** The first backup waits up to a minute for the catalog. */
const FIRST_BACKUP_WITHIN_MS = 120_000

export function durabilityNotes(facts: ClusterFacts): Cause[] {
  return [...sharedMachineNotes(facts), ...backupNotes(facts)]
}

function sharedMachineNotes({ reports, voters }: ClusterFacts): Cause[] {
  const voting = reports.filter(({ node }) => voters.includes(node))
  return groupsBy(voting, ({ kernel }) => kernel).flatMap((together) => {
    if (together.length === 1 || 2 * together.length < voters.length) return []
    const loss =
      together.length === voters.length ? 'takes every copy of the catalog' : 'stops all writes'
    const message = `The voters ${listed(together.map(({ node }) => node))} run on one machine, whose failure ${loss}; run each voter on a machine of its own.`
    return { check: 'etcd', message, isNote: true }
  })
}

function backupNotes({ reports, nodes }: ClusterFacts): Cause[] {
  const note = (message: string): Cause => ({ check: 'backups', message, isNote: true })
  if (reports.every(({ backups }) => backups === undefined)) {
    // A node that was not examined may have the schedule.
    if (reports.length < nodes.length) return []
    return [
      note(
        'No node has a schedule for backups; unless you make them in another way, set --backup-dir.',
      ),
    ]
  }
  return reports.flatMap(({ node, backups, upMs, risks }) => {
    const hasFailed = risks.some(({ check }) => check === 'backups')
    if (!backups || hasFailed || upMs < FIRST_BACKUP_WITHIN_MS) return []
    const { everyMs, newestAgeMs } = backups
    if (newestAgeMs !== undefined && newestAgeMs <= 2 * everyMs + FIRST_BACKUP_WITHIN_MS) return []
    const found =
      newestAgeMs === undefined ? 'no backup' : `no backup of the last ${spanText(newestAgeMs)}`
    return note(
      `The backup folder of ${node} has ${found}; unless you move the files elsewhere, find out what deletes them.`,
    )
  })
}
