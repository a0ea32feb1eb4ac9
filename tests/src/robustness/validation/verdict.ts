/**
 * Runs all checks on the recorded results.
 *
 * @module
 */

import type { Fault } from '../faults/fault.ts'
import type { Call } from '../model/call.ts'
import type { Grant } from '../model/grant.ts'
import type { RegisterOperation } from '../model/register.ts'
import type { ListOperation } from '../model/transaction.ts'
import type { Recorder } from '../traffic/recorder.ts'
import { judgeAppends } from './append-lists.ts'
import { judgeHalves } from './halves.ts'
import { judgeLeases } from './lease-terms.ts'
import { judgeLocks } from './locks.ts'
import { checkRegister } from './registers.ts'
import { judgeRevisions } from './revisions.ts'
import { judgeViewReads } from './view-reads.ts'
import { judgeWatches, ON_LEASES } from './watch-promises.ts'

/** The result of a check, which passes if there are no problems. */
export interface Finding {
  readonly check: string
  /** What was checked, with the number. */
  readonly judged: string
  readonly problems: readonly string[]
}

const SHOWN_CALLS = 12

export function judge(recorder: Recorder, faults: readonly Fault[]): readonly Finding[] {
  const { registers, lists, halves, writes, reads, viewReads, watched } = recorder
  return [
    {
      check: 'each key is linearizable',
      judged: `${sizeOf(registers)} calls on ${registers.size} keys`,
      problems: [...registers].flatMap(([key, calls]) => judgeRegister(key, calls)),
    },
    {
      check: 'transactions are strictly serializable',
      judged: `${sizeOf(lists)} transactions on ${lists.size} groups of lists`,
      problems: [...lists.values()].flatMap((calls) => judgeAppends(calls, lastOf(calls))),
    },
    {
      check: 'transactions are atomic',
      judged: `${sizeOf(halves)} calls on ${halves.size} sets`,
      problems: [...halves.values()].flatMap(judgeHalves),
    },
    {
      check: 'revisions increase with time',
      judged: `${writes.length} writes, ${reads.length} reads`,
      problems: judgeRevisions(writes, reads),
    },
    {
      check: 'views are consistent',
      judged: `${viewReads.length} reads`,
      problems: judgeViewReads(viewReads, writes),
    },
    {
      check: 'watches are complete',
      judged: `${watched.flatMap(({ lives }) => lives).length} lives of ${watched.length} watchers`,
      problems: judgeWatches(watched, writes),
    },
    leaseFinding(recorder, faults),
    {
      check: 'errors match the documentation',
      judged: 'all responses',
      problems: recorder.problems,
    },
  ]
}

export function lockFinding(grants: readonly Grant[]): Finding {
  return {
    check: 'a lock has one owner, and tokens increase',
    judged: `${grants.length} grants`,
    problems: judgeLocks(grants),
  }
}

function leaseFinding({ leases, watched }: Recorder, faults: readonly Fault[]): Finding {
  const changes = watched
    .filter(({ prefixes }) => prefixes.some((prefix) => prefix.startsWith(ON_LEASES)))
    .flatMap(({ lives }) => lives.flatMap((life) => life.changes))
    .filter(({ step }) => [...step.keys()].some((key) => key.startsWith(ON_LEASES)))
  const problems = judgeLeases(leases, changes, faults)
  const judged = `${leases.length} leases`
  return { check: 'leases live for their ttl', judged, problems }
}

function sizeOf(calls: ReadonlyMap<string, readonly unknown[]>): number {
  return [...calls.values()].reduce((sum, { length }) => sum + length, 0)
}

function judgeRegister(key: string, calls: readonly Call<RegisterOperation>[]): readonly string[] {
  const found = checkRegister(calls)
  if (found.kind === 'linearizable') return []
  if (found.kind === 'undecided') return [`${key} could not be checked in ${found.steps} steps`]
  const order = found.order.slice(-SHOWN_CALLS).map(shown)
  return [
    `${key}: after\n  ${order.join('\n  ')}\nthis call is impossible:\n  ${shown(found.stuckAt)}`,
  ]
}

/** The last transaction reads the final content of all lists. */
function lastOf(calls: readonly Call<ListOperation>[]): ReadonlyMap<string, readonly string[]> {
  const last = calls.at(-1)?.operation
  if (last?.kind !== 'read') throw new Error('the last transaction of a group must read its lists')
  return last.found
}

function shown({ client, operation, invokedMs, returnedMs }: Call<RegisterOperation>): string {
  const when = `${invokedMs.toFixed(1)}–${returnedMs.toFixed(1)} ms`
  return `${when} ${client}: ${JSON.stringify(operation)}`
}
