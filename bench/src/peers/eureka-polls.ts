/**
 * The time until a read shows a change. The protocol of Eureka has no waits: a client polls, every 30 s
 * by default, and that time comes on top with both servers.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { invariant, systemClock } from '@rollcall/runtime'
import { ask } from '../clients/contest.ts'
import { filled, SERVICES } from '../clients/requests.ts'
import { paced } from '../drivers/paced.ts'
import { beside, isSelected, milliseconds, type Bench, type Row } from '../suite/scenario.ts'
import { quantile } from '../tools/quantile.ts'
import { FIRST_BUILD, type Parties, type Party } from './duel.ts'
import { ONE_APP, registration } from './eureka-requests.ts'

/** With one each second, they cover a whole period of Eureka's cache. */
const CHANGES = 30
const QUICK_CHANGES = 3
const POLL_EVERY_MS = 10
const SEEN_WITHIN_MS = 120_000
/** Above the instances that fill the servers. */
const FIRST_ID = 500_507

export async function changeToPolls(bench: Bench, parties: Parties): Promise<Row[]> {
  if (!isSelected(bench.only, 'change')) return []
  const count = bench.quick ? QUICK_CHANGES : CHANGES
  // The load is light, so both run at the same time.
  const [ours, theirs] = await Promise.all([
    timesAt(parties.ours, count),
    timesAt(parties.theirs, count),
  ])
  return [
    {
      measure: `until a read of the application has a new instance, median of ${count}`,
      ...beside(milliseconds(quantile(ours, 0.5)), parties.peer, quantile(theirs, 0.5)),
      notes: [`Eureka has no waits, so one client polls every ${POLL_EVERY_MS} ms`],
      details: { ourMaxMs: quantile(ours, 1), theirMaxMs: quantile(theirs, 1) },
    },
  ]
}

/** Returns the sorted times from the request of each registration until a poll has it. */
async function timesAt(party: Party, count: number): Promise<Float64Array> {
  const sentAtMs = new Map<string, number>()
  const times: number[] = []
  const poll = async (): Promise<void> => {
    while (times.length < count) {
      const { text } = await ask(party, ONE_APP, FIRST_ID)
      for (const [id, atMs] of sentAtMs) {
        const passedMs = systemClock.monotonicMs() - atMs
        invariant(passedMs < SEEN_WITHIN_MS, `${party.url} does not show ${id}.`)
        if (text.includes(id) && sentAtMs.delete(id)) times.push(passedMs)
      }
      await sleep(POLL_EVERY_MS)
    }
  }
  const change = async (n: number): Promise<void> => {
    const id = FIRST_ID + n * SERVICES
    sentAtMs.set(filled('host-{id}', id), systemClock.monotonicMs())
    await ask(party, registration(FIRST_BUILD), id)
  }
  // As for a running client, the answer is in the cache before the first change.
  await ask(party, ONE_APP, FIRST_ID)
  await Promise.all([poll(), paced({ count, perSecond: 1 }, change)])
  return Float64Array.from(times).sort()
}
