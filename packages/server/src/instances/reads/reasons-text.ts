/**
 * Names each reason for the override of an instance, for `explain`.
 *
 * @module
 */

import type { MachineDrainFacts } from '../machines/machine-rule.ts'
import type { PlaneCore } from '../plane-core.ts'
import { reasonsOf } from '../record/reasons-codec.ts'
import { signedReason } from '../record/reasons.ts'
import type { ShownInstance } from '../table/entry.ts'
import { principalText } from './history.ts'

export function reasonsText(core: PlaneCore, { service, id, record }: ShownInstance): string {
  const reasons = reasonsOf(record)
  const signed = signedReason(reasons)
  const ofOwn = reasons.own.flatMap((one) => {
    if (one.status === 'up') return []
    const who = whoText(one === signed ? record.override?.principal : undefined)
    const until =
      one.protocol === undefined ? '' : `, until it is deregistered with ${one.protocol}`
    return `${who} has overridden the status of its client${until}`
  })
  const drain = core.machineRule?.describe({ env: service.env, service: service.name, id, record })
  const ofMachine = drain ? drainText(drain) : 'an operator has drained its machine'
  return [...(reasons.drain ? [ofMachine] : []), ...ofOwn].join('; and ')
}

function drainText({ name, principal, sinceMs, reason, holdUntilMs }: MachineDrainFacts): string {
  const machine = name === undefined ? 'its machine' : `the machine ${JSON.stringify(name)}`
  const why = reason === undefined ? '' : ` for ${JSON.stringify(reason)}`
  const hold = holdUntilMs === undefined ? '' : `, with a hold until ${timeText(holdUntilMs)}`
  return `${whoText(principal)} drained ${machine} at ${timeText(sinceMs)}${why}${hold}`
}

function whoText(principal: string | undefined): string {
  return principal === undefined ? 'an operator' : principalText(principal)
}

function timeText(wallMs: number): string {
  return new Date(wallMs).toISOString()
}
