/**
 * What 5,000 clients lose when one of three nodes is killed, and how soon they are served again.
 *
 * @module
 */

import { atMost, milliseconds, type Bench, type Row, type Scenario } from '../suite/scenario.ts'
import { numberText } from '../tools/table.ts'
import type { Loss } from './client.ts'
import { runFailover } from './run.ts'

const CLIENTS = { quick: 500, full: 5_000 }
/** The ttl of a check in Spring Cloud Consul, and that of a lock in the SDK and in Consul's client. */
const TIMING = { instanceTtlMs: 30_000, sessionTtlMs: 15_000, renewalsPerTtl: 3 }
/** These take more than the two ttl and eight seconds after which an instance of a lost node may end. */
const HEARTBEATS_AFTER = { quick: 2, full: 8 }
const LOSSES: readonly (readonly [Loss['of'], string])[] = [
  ['instance', 'reports of a missing instance'],
  ['session', 'reports of a lost session'],
  ['lock', 'lost locks'],
  ['watch', 'refused watches'],
]

export const failoverScenario: Scenario = {
  name: 'failover',
  about: 'one of three nodes is killed under clients with instances, sessions, locks and watches',
  failsIfMissed: true,
  run: measure,
}

async function measure({ quick, command, note }: Bench): Promise<Row[]> {
  const size = quick ? 'quick' : 'full'
  const [clients, heartbeatsAfter] = [CLIENTS[size], HEARTBEATS_AFTER[size]]
  const outcome = await runFailover({ ...TIMING, clients, heartbeatsAfter, command }, note)
  const { losses, moved, locks, heartbeatWaitMaxMs, renewalWaitMaxMs, cpu } = outcome
  const used = { loadCpu: cpu.process, coresBusy: cpu.cores.map(numberText).join(' ') }
  const what = `a node of three is killed under ${clients} clients`
  return [
    {
      measure: `${what}: the last is served again after`,
      ours: milliseconds(outcome.servedAgainAfterMs),
      details: { moved, locks, heartbeatWaitMaxMs, renewalWaitMaxMs, ...used },
    },
    ...LOSSES.map(([kind, text]) => {
      const reasons = losses.filter(({ of }) => of === kind).map(({ reason }) => reason)
      const details = reasons[0] === undefined ? {} : { first: reasons[0] }
      return { measure: `${what}: ${text}`, ...atMost(reasons.length, 0, ''), details }
    }),
  ]
}
