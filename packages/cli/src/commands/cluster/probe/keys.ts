/**
 * Writes a key at each address of a site, and reads it at all of them.
 *
 * @module
 */

import { randomBytes } from 'node:crypto'
import { PROBE_SERVICE } from '@rollcall/protocol'
import type { ProbeRun } from './probe-run.ts'
import type { Target } from './targets.ts'

interface WrittenKey {
  readonly from: Target
  readonly key: string
  readonly value: string
}

/**
 * The prefix of the probe's keys. They have no file extension, so no syntax rule applies. They have
 * a lease, so they get no history.
 */
const PREFIX = `${PROBE_SERVICE}/`
/** 12 KiB in base64, which exceeds a jumbo frame even if a proxy compresses it. */
const RANDOM_BYTES = 9 * 1_024

export async function probeKeys(run: ProbeRun, site: readonly Target[]): Promise<void> {
  const results = await Promise.all(site.map((target) => writeKey(run, target)))
  const written = results.filter((one) => one !== undefined)
  // Only addresses that have passed with their own key read the keys of the others. The rest would
  // fail again for the same reason.
  await Promise.all(
    written.map(async ({ from: reader }) => {
      for (const one of written.filter(({ from }) => from !== reader)) {
        if ((await readKey(run, reader, one)) === 'failed') return
      }
    }),
  )
}

async function writeKey(run: ProbeRun, at: Target): Promise<WrittenKey | undefined> {
  const { client } = at
  const key = PREFIX + run.newName()
  if (!at.may({ area: 'keys', may: 'write', name: key })) {
    run.faults.push({ kind: 'rights', at, reason: `write the keys below ${PREFIX}` })
    return undefined
  }
  // The grant is a small write. It distinguishes a catalog that accepts no writes from a network
  // path that drops only large requests.
  const lease = await run.attempt(at, 'write', () =>
    client.leases.grant({ ttlMs: run.ttlMs, name: PROBE_SERVICE }),
  )
  if (!lease) return undefined
  // Through a load balancer, delete the key instead of revoking the lease. The request may reach
  // another catalog, in which this lease id belongs to a user.
  run.atEnd(() => (at.node === undefined ? client.kv.delete(key) : client.leases.revoke(lease.id)))

  const writeAndRead = async (): Promise<WrittenKey | undefined> => {
    const written = { from: at, key, value: randomBytes(RANDOM_BYTES).toString('base64') }
    const put = (): Promise<unknown> => client.kv.put(key, written.value, { lease: lease.id })
    const answer = await run.attempt(at, 'large', () =>
      run.retrying('lease_not_found', run.deadline(), put),
    )
    return answer !== undefined && (await readKey(run, at, written)) === 'read'
      ? written
      : undefined
  }
  // Write and read twice to detect a cache, which would answer the second read with the first
  // value.
  return (await writeAndRead()) && (await writeAndRead())
}

/** The read is linearizable, so a node that is merely behind does not count as a fault. */
async function readKey(
  run: ProbeRun,
  at: Target,
  { from, key, value }: WrittenKey,
): Promise<'read' | 'wrong' | 'failed'> {
  const answer = await run.attempt(at, 'large', async () => ({
    entry: await at.client.kv.get(key, { consistency: 'linearizable' }),
  }))
  if (!answer) return 'failed'
  const { entry } = answer
  if (entry && Buffer.from(entry.value).toString() === value) return 'read'
  if (entry) run.faults.push({ kind: 'stale', at, reason: 'an outdated or altered value' })
  else run.faults.push({ kind: 'separate', at, from, reason: 'key_not_found' })
  return 'wrong'
}
