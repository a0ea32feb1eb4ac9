/**
 * `rollcall doctor --probe`: uses the registry as a client does, at each node and at each given
 * address. `docs/reference/doctor.md` says what it writes.
 *
 * @module
 */

import { RollcallClient } from '@rollcall/client'
import { present, RegistryError } from '@rollcall/protocol'
import { appendTo, getOrAdd, systemClock } from '@rollcall/runtime'
import { settingsWithLogin, timeoutOf, type ClientFlags } from '../../../client-options.ts'
import type { Context } from '../../../context.ts'
import type { ClusterExamination } from '../examine-cluster.ts'
import { PROBE, type ClientChecks } from '../examine-node.ts'
import { isProbed, type Fault } from './faults.ts'
import { findingsOf } from './findings.ts'
import { probeInstances } from './instances.ts'
import { probeKeys } from './keys.ts'
import { probePorts } from './ports.ts'
import { ProbeRun, type ProbeRunOptions } from './probe-run.ts'
import { targetsOf, type ClientOf, type Target } from './targets.ts'

export interface ProbeResult extends ClientChecks {
  readonly notes: readonly string[]
}

const STEP_MS = 5_000
/** Keeps the ttl of the probe's data short, whatever `--timeout` says. */
const STEP_MAX_MS = 60_000

/** Throws `unavailable` if a signal interrupts the probe, after it has cleaned up. */
export async function probeCluster(
  examination: ClusterExamination,
  flags: ClientFlags,
  context: Context,
): Promise<ProbeResult> {
  using lifetime = context.openLifetime()
  const { signal } = lifetime
  const stepMs = Math.min(timeoutOf(flags, context.env) ?? STEP_MS, STEP_MAX_MS)
  const clients = new Map<string, Promise<RollcallClient>>()
  const clientOf: ClientOf = (server) =>
    getOrAdd(clients, server, () => plainClient({ ...flags, server }, context, stepMs))
  try {
    const options = { clock: systemClock, stepMs, signal }
    const { targets, faults } = await runProbe(examination, clientOf, options)
    if (signal.aborted) throw new RegistryError('unavailable', 'The probe was interrupted.')
    const { risks, notes } = findingsOf(faults, examination.risks)
    return {
      checks: targets.filter((target) => isProbed(target, faults)).map(() => PROBE),
      risks: risks.map((message) => ({ node: null, check: PROBE, message })),
      notes,
    }
  } finally {
    await Promise.all([...clients.values()].map(async (client) => (await client).close()))
  }
}

async function runProbe(
  examination: ClusterExamination,
  clientOf: ClientOf,
  options: ProbeRunOptions,
): Promise<{ readonly targets: readonly Target[]; readonly faults: readonly Fault[] }> {
  await using run = new ProbeRun(options)
  const targets = await targetsOf(run, examination, clientOf)
  // Each site has its own catalog, and may copy only some services of the others.
  const sites = new Map<string, Target[]>()
  for (const target of targets) appendTo(sites, target.cluster.zone, target)
  await Promise.all([
    ...[...sites.values()].flatMap((site) => [probeKeys(run, site), probeInstances(run, site)]),
    probePorts(run, targets, examination.observations),
  ])
  return { targets, faults: run.faults }
}

/**
 * Returns a client with the credentials of the command, but without its env and zone. It is no
 * consumer, so that no alert takes the probe's service for one that is in use.
 */
async function plainClient(
  flags: ClientFlags,
  context: Context,
  timeoutMs: number,
): Promise<RollcallClient> {
  const settings = await settingsWithLogin(flags, context.env)
  const plain = present({ ...settings, env: undefined, zone: undefined })
  return new RollcallClient({ ...plain, timeoutMs, observer: true })
}
