/**
 * Repeatedly kills a node at a random moment under load. After each restart it must have all
 * confirmed writes, and no partial ones.
 *
 * @module
 */

import { seededRandom, systemClock, type Random } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { CatalogClient } from '../catalog-client.ts'
import { LEASE_TTL_MS } from './lease-book.ts'
import { LeaseHolders } from './lease-holders.ts'
import { OwnKeys } from './own-keys.ts'
import { SharedCounter } from './shared-counter.ts'
import type { Worker } from './worker.ts'

/** A running node that uses the same folder in every round. */
interface CrashNode extends AsyncDisposable {
  readonly url: string
  kill9(): Promise<void>
  /** Its warnings and errors. */
  complaints(): readonly string[]
}

export interface CrashOptions {
  readonly seed: number
  readonly rounds: number
  /** Starts the node on its folder and waits until it is ready. */
  readonly start: () => Promise<CrashNode>
  /** Starts the node and kills it after this time, even during its start. */
  readonly startAndKill: (afterMs: number) => Promise<void>
}

export interface CrashReport {
  /** The violations, each with its round. */
  readonly problems: readonly string[]
  readonly confirmed: number
}

const SINGLE_KEYS = 12
const KEY_GROUPS = 12
const KEYS_PER_GROUP = 5
const COUNTERS = 2
const CLIENTS_PER_COUNTER = 4
const LEASE_CLIENTS = 6

const CONFIRMED_MAX = 400
const LATER_MAX_MS = 300
/** The share of rounds that are long enough for leases to expire. */
const LONG_RATIO = 0.2
/** The share of restarts in which the node is killed before it is ready. */
const STILLBORN_RATIO = 0.25
const STILLBORN_MAX_MS = 800

/** Kills the node in every round. Stops after the first round with a violation. */
export async function runCrashRounds(options: CrashOptions): Promise<CrashReport> {
  const random = seededRandom(options.seed)
  const leases = new LeaseHolders({ clients: LEASE_CLIENTS, random: childOf(random) })
  const workers = [...writersOf(random), leases]
  const confirmed = () => workers.reduce((sum, worker) => sum + worker.confirmed, 0)
  let greatestRevision = 0
  let diedMs = 0
  let complaints: readonly string[] = []
  for (let round = 0; round <= options.rounds; round += 1) {
    if (round > 0 && random() < STILLBORN_RATIO) {
      await options.startAndKill(random() * STILLBORN_MAX_MS)
    }
    const startedMs = systemClock.monotonicMs()
    await using node = await options.start()
    leases.cameBack({ diedMs, startedMs, readyMs: systemClock.monotonicMs() })
    await using client = new CatalogClient(node.url)
    const problems = [...complaints, ...(await lostRevisions(client, greatestRevision))]
    for (const worker of workers) problems.push(...(await worker.verify(client)))
    if (problems.length === 0 && round === options.rounds) {
      problems.push(...(await leases.verifyEnd(client)))
    }
    if (problems.length > 0 || round === options.rounds) {
      const which = problems.map((problem) => `after round ${round}: ${problem}`)
      return { problems: which, confirmed: confirmed() }
    }
    const ended = Promise.all(workers.map((worker) => worker.run(client)))
    await enough({ random, confirmed })
    diedMs = systemClock.monotonicMs()
    await node.kill9()
    await ended
    complaints = node.complaints()
    greatestRevision = Math.max(greatestRevision, client.greatestRevision)
  }
  throw new Error('the last round returns')
}

/** Waits until a random moment, which is the injected fault and not a condition. */
async function enough({ random, confirmed }: { random: Random; confirmed: () => number }) {
  const goal = confirmed() + 1 + random() * CONFIRMED_MAX
  const isLong = random() < LONG_RATIO
  const worked = () => confirmed() >= goal || undefined
  await until('the clients have worked', worked, { everyMs: 1 })
  const laterMs = random() * LATER_MAX_MS + (isLong ? 1.5 * LEASE_TTL_MS : 0)
  await systemClock.sleep(laterMs, new AbortController().signal)
}

/** Checks that the revision after a restart is not lower than before the kill. */
async function lostRevisions(client: CatalogClient, before: number): Promise<readonly string[]> {
  await client.read('/kv?prefix=own/&limit=1')
  const now = client.greatestRevision
  return now >= before ? [] : [`the revision is ${now} after ${before}`]
}

function writersOf(random: Random): readonly Worker[] {
  const own = (kind: string, keys: number) => (_: unknown, at: number) =>
    new OwnKeys({ name: `${kind}-${at}`, keys, random: childOf(random) })
  return [
    ...Array.from({ length: SINGLE_KEYS }, own('single', 1)),
    ...Array.from({ length: KEY_GROUPS }, own('group', KEYS_PER_GROUP)),
    ...Array.from(
      { length: COUNTERS },
      (_, at) => new SharedCounter({ name: String(at), clients: CLIENTS_PER_COUNTER }),
    ),
  ]
}

/**
 * Returns a separate generator for a client, so that its choices do not depend on the others'
 * speed.
 */
function childOf(random: Random): Random {
  return seededRandom(Math.floor(random() * 2 ** 32))
}
