/**
 * Records the results of all clients with the same clock.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import type { Call } from '../model/call.ts'
import type { Grant } from '../model/grant.ts'
import type { HalvesOperation } from '../model/halves.ts'
import type { Lease } from '../model/lease.ts'
import type { RegisterOperation } from '../model/register.ts'
import type { Watched } from '../model/watched.ts'
import type { ListOperation } from '../model/transaction.ts'
import type { ViewRead } from '../model/view-read.ts'
import type { Read, Step, Write } from '../model/write.ts'
import type { Outcome } from '../../support/catalog-client.ts'

/** The expected errors while etcd fails or the node starts. */
const EXPECTED: ReadonlySet<string> = new Set(['unavailable', 'not_ready'])

export interface Times {
  readonly invokedMs: number
  readonly returnedMs: number
}

export class Recorder {
  readonly registers = new Map<string, Call<RegisterOperation>[]>()
  readonly lists = new Map<string, Call<ListOperation>[]>()
  readonly halves = new Map<string, Call<HalvesOperation>[]>()
  readonly writes: Write[] = []
  readonly reads: Read[] = []
  readonly viewReads: ViewRead[] = []
  readonly leases: Lease[] = []
  readonly grants: Grant[] = []
  readonly watched: Watched[] = []
  /** Unexpected errors. */
  readonly problems: string[] = []
  readonly counts: Record<string, number> = {}
  /** While a recovery replaces the catalog, the requests that wait for etcd get `generation_changed`. */
  isRecovering = false

  count(what: string, by = 1): void {
    this.counts[what] = (this.counts[what] ?? 0) + by
  }

  register(key: string, call: Call<RegisterOperation>): void {
    push(this.registers, key, call)
  }

  list(group: string, call: Call<ListOperation>): void {
    push(this.lists, group, call)
  }

  half(set: string, call: Call<HalvesOperation>): void {
    push(this.halves, set, call)
  }

  read(revision: number, times: Times): void {
    this.count('linearizable reads')
    this.reads.push({ revision, ...times })
  }

  /** Records a write unless it was rejected. */
  write(step: Step, outcome: Outcome<unknown>, times: Times): void {
    if (outcome.kind === 'done') {
      this.count('done')
      this.writes.push({ step, ...times, revision: outcome.revision })
    } else if (outcome.kind === 'doubt') {
      this.count('unknown')
      this.writes.push({ step, ...times, returnedMs: Infinity })
    } else this.count('refused')
  }

  /** Records an unexpected rejection. */
  refusal(what: string, outcome: Outcome<unknown>): void {
    if (outcome.kind !== 'refused' || EXPECTED.has(outcome.problem.code)) return
    if (this.isRecovering && outcome.problem.code === 'generation_changed') return
    this.problems.push(`${what} was rejected: ${JSON.stringify(outcome.problem)}`)
  }
}

/** Runs `act` and returns its start and end. */
export async function timed<T>(act: () => Promise<T>): Promise<Times & { readonly answer: T }> {
  const invokedMs = systemClock.monotonicMs()
  const answer = await act()
  return { answer, invokedMs, returnedMs: systemClock.monotonicMs() }
}

function push<T>(into: Map<string, T[]>, key: string, value: T): void {
  const known = into.get(key)
  if (known) known.push(value)
  else into.set(key, [value])
}
