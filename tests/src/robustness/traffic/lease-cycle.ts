/**
 * Checks a cluster without faults for what the histories cannot show: that renewals succeed, and that
 * leases expire at all.
 *
 * @module
 */

import { pause, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import type { CatalogClient } from '../../support/catalog-client.ts'
import type { Finding } from '../validation/verdict.ts'

const TTL_MS = 8_000
const RENEW_EVERY_MS = 1_000
const RENEWED_FOR_MS = 12_000
const EXPIRED_WITHIN_MS = 30_000

export async function checkLeaseCycle(clients: readonly CatalogClient[]): Promise<Finding> {
  const cycles = clients.map((client, at) => runCycle(`cycle-${at}`, client, clients))
  return {
    check: 'leases live while they are renewed, and then expire',
    judged: `${cycles.length} leases`,
    problems: (await Promise.all(cycles)).flat(),
  }
}

/** Returns the problems of one lease, which all nodes renew in turn. */
async function runCycle(
  name: string,
  owner: CatalogClient,
  clients: readonly CatalogClient[],
): Promise<string[]> {
  const { id } = await until('a lease is granted', async () => {
    const granted = await owner.grant(TTL_MS, name)
    return granted.kind === 'done' ? granted.answer : undefined
  })
  const startedMs = systemClock.monotonicMs()
  let confirmedMs = startedMs
  for (let turn = 0; confirmedMs < startedMs + RENEWED_FOR_MS; turn += 1) {
    await pause(systemClock, RENEW_EVERY_MS)
    const sentMs = systemClock.monotonicMs()
    const outcome = await clients[turn % clients.length]?.keepAlive(id)
    if (outcome?.kind === 'done') confirmedMs = sentMs
    else if (systemClock.monotonicMs() > confirmedMs + TTL_MS)
      return [`${name} could not be renewed: ${JSON.stringify(outcome)}`]
  }
  while ((await owner.leases(name)).length > 0) {
    if (systemClock.monotonicMs() > confirmedMs + EXPIRED_WITHIN_MS)
      return [`${name} still exists ${EXPIRED_WITHIN_MS} ms after its last renewal`]
    await pause(systemClock, RENEW_EVERY_MS)
  }
  return []
}
