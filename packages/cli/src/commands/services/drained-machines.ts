/**
 * Describes the drains of machines, for `drain`, `undrain` and `doctor`.
 *
 * @module
 */

import { countText, signerText, type DrainedMachine, type EndedHold } from '@rollcall/protocol'
import { plainText, timeText } from '../../io/output.ts'

export function drainedMachineText(drain: DrainedMachine): string {
  const { name, sinceMs, reason, holdUntilMs, instances } = drain
  const signer = signerText(drain)
  const parts = [
    `${name} is drained since ${timeText(sinceMs)}`,
    signer === undefined ? '' : ` by ${signer}`,
    reason === undefined ? '' : ` for ${JSON.stringify(reason)}`,
    instances === 0 ? '' : ` (${countText(instances, 'instance')})`,
    holdUntilMs === undefined ? '' : `, with a hold until ${timeText(holdUntilMs)}`,
  ]
  return plainText(`${parts.join('')}.`)
}

export function endedHoldText(hold: EndedHold): string {
  const { reason, holdUntilMs } = hold
  const signer = signerText(hold)
  const parts = [
    'Ended the hold',
    signer === undefined ? '' : ` of ${signer}`,
    reason === undefined ? '' : ` for ${JSON.stringify(reason)}`,
    holdUntilMs === undefined ? '' : `, which was set until ${timeText(holdUntilMs)}`,
  ]
  return plainText(`${parts.join('')}.`)
}
