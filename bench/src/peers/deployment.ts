/**
 * Reads at a fixed rate, while a rolling deployment replaces the instances that they list.
 *
 * @module
 */

import { invariant, systemClock } from '@rollcall/runtime'
import { ask, untilIdle } from '../clients/contest.ts'
import { filled, readOf, SERVICES, type Request } from '../clients/requests.ts'
import { Connections } from '../drivers/connections/connections.ts'
import { paced } from '../drivers/paced.ts'
import { beside, isSelected, milliseconds, type Bench, type Row } from '../suite/scenario.ts'
import { quantile } from '../tools/quantile.ts'
import type { Parties, Party } from './duel.ts'

/** The calls of one protocol. */
interface Deployment {
  readonly read: Request
  readonly register: Request
  readonly cancel: Request
  /** A read that shows a change at once. */
  readonly check: Request
}

const FIRST_SERVICE = 100
const DEPLOYED_SERVICES = 100
const REPLACED_PER_SECOND = 100
const READS_PER_SECOND = 500
/** Keeps the service and the address of an instance, and changes its id. */
const IDS_EACH_VERSION = 1_000_000

export async function readsInDeployment(
  bench: Bench,
  parties: Parties,
  calls: Deployment,
): Promise<Row[]> {
  if (!isSelected(bench.only, 'deployment')) return []
  const count = (parties.ours.count / SERVICES) * DEPLOYED_SERVICES
  const timesAt = async (party: Party): Promise<Float64Array> => {
    // The first deployment warms the server up.
    await deploy(party, calls, { count, version: 0 })
    await untilIdle(party.pid)
    return await deploy(party, calls, { count, version: 1 })
  }
  const [ours, theirs] = [await timesAt(parties.ours), await timesAt(parties.theirs)]
  return [
    {
      measure: `p99 of ${READS_PER_SECOND} reads a second, while ${count} instances are replaced`,
      ...beside(milliseconds(quantile(ours, 0.99)), parties.peer, quantile(theirs, 0.99)),
      details: {
        ourP50Ms: quantile(ours, 0.5),
        ourMaxMs: quantile(ours, 1),
        theirP50Ms: quantile(theirs, 0.5),
        theirMaxMs: quantile(theirs, 1),
      },
    },
  ]
}

/** Returns the sorted durations of the reads, each from the time at which it was due. */
async function deploy(
  party: Party,
  calls: Deployment,
  { count, version }: { readonly count: number; readonly version: number },
): Promise<Float64Array> {
  const serviceOf = (n: number) => FIRST_SERVICE + (n % DEPLOYED_SERVICES)
  const oldId = (n: number) =>
    version * IDS_EACH_VERSION + Math.floor(n / DEPLOYED_SERVICES) * SERVICES + serviceOf(n)
  const times = new Float64Array((count / REPLACED_PER_SECOND) * READS_PER_SECOND)
  // These cost the client less than `ask`, whose time would be part of the figure.
  const readers = new Connections(party.url)
  await Promise.all([
    paced({ count, perSecond: REPLACED_PER_SECOND }, async (n) => {
      await ask(party, calls.register, oldId(n) + IDS_EACH_VERSION)
      await ask(party, calls.cancel, oldId(n))
    }),
    paced({ count: times.length, perSecond: READS_PER_SECOND }, async (n, dueAtMs) => {
      const { status } = await readers.send(readOf(calls.read, serviceOf(n)))
      invariant(status === 200, `A read at ${party.url} was answered with ${status}.`)
      times[n] = systemClock.monotonicMs() - dueAtMs
    }),
  ])
  const last = oldId(count - 1) + IDS_EACH_VERSION
  const { text } = await ask(party, calls.check, last)
  const isReplaced =
    text.includes(filled('{id}', last)) && !text.includes(filled('{id}', oldId(count - 1)))
  invariant(isReplaced, `The deployment had no effect at ${party.url}: ${text}`)
  return times.sort()
}
