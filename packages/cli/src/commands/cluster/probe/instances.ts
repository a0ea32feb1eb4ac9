/**
 * Registers an instance at each address of a site, and looks it up at all of them.
 *
 * @module
 */

import { PROBE_SERVICE, unlessCode } from '@rollcall/protocol'
import type { ProbeRun } from './probe-run.ts'
import type { Target } from './targets.ts'

interface InstanceName {
  readonly service: string
  /** Absent for the default env. */
  readonly env?: string
}

interface Registered {
  readonly from: Target
  readonly name: InstanceName & { readonly id: string }
  /** The env in which the instance is stored. */
  readonly env: string
  /** The env that a client gets at `from` if it names none. */
  readonly defaultEnv: string
}

/** Matches the releases that refuse to register `PROBE_SERVICE`, whose name is reserved. */
const EARLIER_RELEASE = /^0\.[0-8]\./
/**
 * The name to register at a node of those releases. Its reserved env hides the instance from
 * mirrors and from the clients of other protocols, as the reserved service does otherwise.
 */
const AT_EARLIER_RELEASE: InstanceName = { service: 'rollcall-probe', env: PROBE_SERVICE }

export async function probeInstances(run: ProbeRun, site: readonly Target[]): Promise<void> {
  const results = await Promise.all(site.map((target) => register(run, target)))
  const registered = results.filter((one) => one !== undefined)
  if (new Set(registered.map(({ defaultEnv }) => defaultEnv)).size > 1) {
    for (const { from, defaultEnv } of registered)
      run.faults.push({ kind: 'env', at: from, reason: `"${defaultEnv}"` })
  }
  await Promise.all(registered.map((reader) => findAll(run, reader, registered)))
}

async function register(run: ProbeRun, at: Target): Promise<Registered | undefined> {
  const { client, cluster } = at
  const base: InstanceName = EARLIER_RELEASE.test(cluster.version)
    ? AT_EARLIER_RELEASE
    : { service: PROBE_SERVICE }
  const name = { ...base, id: run.newName() }
  let env = name.env ?? cluster.env
  if (!at.may({ area: 'services', may: 'write', name: name.service, env })) {
    const reason = `write the service ${name.service} in the env "${env}"`
    run.faults.push({ kind: 'rights', at, reason })
    return undefined
  }
  // With a session, the cancel also ends a registration that arrives after the cancel. The node's
  // start time is a valid session even if the clock of this machine is wrong.
  const session = cluster.startedAt
  const answer = await run.attempt(at, 'register', () => {
    run.atEnd(() => client.cancel({ ...name, env }, { session }))
    // Without an address, the instance can get no traffic.
    return client.register(name, { addresses: [], ttlMs: run.ttlMs, session })
  })
  if (!answer) return undefined
  env = answer.instance.env
  return { from: at, name, env, defaultEnv: name.env === undefined ? env : cluster.env }
}

async function findAll(
  run: ProbeRun,
  { from: at, defaultEnv }: Registered,
  all: readonly Registered[],
): Promise<void> {
  const untilMs = run.deadline()
  for (const { from, name, env } of all) {
    // If the default envs differ, naming the env shows whether replication works nevertheless.
    const wanted = env === defaultEnv ? name : { ...name, env }
    const isFound = await run.attempt(at, 'register', async () => {
      const instance = await unlessCode('instance_not_found', () =>
        run.retrying('instance_not_found', untilMs, () => at.client.instance(wanted)),
      )
      return instance !== undefined
    })
    if (isFound === undefined) return
    if (!isFound) run.faults.push({ kind: 'replication', at, from, reason: 'instance_not_found' })
  }
}
