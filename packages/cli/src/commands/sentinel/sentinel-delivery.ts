/**
 * Shows whether the machines of a Sentinel application have its rules, and waits until they do.
 *
 * @module
 */

import type { Command } from 'commander'
import type { Sentinel } from '@rollcall/client'
import {
  countText,
  isGatewayKind,
  RegistryError,
  shownName,
  type SentinelApp,
  type SentinelRules,
} from '@rollcall/protocol'
import { pause, systemClock } from '@rollcall/runtime'
import type { ClientFlags } from '../../client-options.ts'
import type { Io } from '../../context.ts'
import { patientlyUntil } from '../../errors.ts'
import { tableLines } from '../../io/output.ts'
import { durationOption } from '../../options/durations.ts'

export interface WaitFlags extends ClientFlags {
  readonly wait?: number
}

export interface DeliveryWait {
  readonly app: string
  readonly waitMs: number
  /** A write that the answering node may not have yet. */
  readonly written?: SentinelRules
}

const POLL_MS = 250
const HEADINGS = ['MACHINE', 'HOSTNAME', 'VERSION', 'NODE', 'RULES', 'REASON']

export function withWait(command: Command): Command {
  return command.addOption(
    durationOption(
      '--wait',
      'wait up to this long for all healthy machines to have the rules; exit with 1 otherwise',
    ),
  )
}

/**
 * Polls for up to `waitMs` until all healthy machines have the rules. Returns the application's
 * last state, and a `problem` if they still do not.
 */
export async function untilCurrent(
  sentinel: Sentinel,
  { app, waitMs, written }: DeliveryWait,
): Promise<{ readonly state: SentinelApp; readonly problem: string | undefined }> {
  const endsAtMs = systemClock.monotonicMs() + waitMs
  for (;;) {
    const state = await patientlyUntil(endsAtMs, () => sentinel.get(app))
    const problem = problemOf(state, written)
    const leftMs = endsAtMs - systemClock.monotonicMs()
    if (problem === undefined || leftMs <= 0) return { state, problem }
    await pause(systemClock, Math.min(POLL_MS, leftMs))
  }
}

function problemOf(state: SentinelApp, written: SentinelRules | undefined): string | undefined {
  const known = state.rules.find(({ kind }) => kind === written?.kind)?.revision ?? 0
  if (written && known < written.revision) {
    return `The node that answers does not have revision ${written.revision} of the rules.`
  }
  const healthy = state.machines.filter((machine) => machine.healthy)
  if (healthy.length === 0) return `${shownName(state.app)} has no healthy machine.`
  const behind = healthy.filter(({ delivery }) => delivery !== 'current').length
  if (behind > 0)
    return `The rules are not current on ${behind} of ${countText(healthy.length, 'healthy machine')}.`
  if (!written || healthy.some((machine) => hasRules(machine, written))) return undefined
  return `No healthy machine of ${shownName(state.app)} is a gateway.`
}

/**
 * Whether a machine has received these rules. A machine that is not a gateway never gets gateway
 * rules, but is still reported as current, with a `reason`.
 */
export function hasRules(
  { delivery, reason }: SentinelApp['machines'][number],
  { kind, revision }: SentinelRules,
): boolean {
  const isExempt = reason !== undefined && revision > 0 && isGatewayKind(kind)
  return delivery === 'current' && !isExempt
}

/**
 * Throws if the application has no machines and no rules. The registry answers for any name, so a
 * typo would otherwise look like an idle application.
 */
export function demandKnown({ app, machines, rules }: SentinelApp): void {
  if (machines.length > 0 || rules.length > 0) return
  const message = `The application "${app}" has no machines and no rules; see: rollcall sentinel list`
  throw new RegistryError('service_not_found', message, { details: { service: app } })
}

export function machineLines(machines: SentinelApp['machines'], io: Io): string[] {
  const rows = machines.map(({ id, hostname, version, node, delivery, reason }) => [
    id,
    hostname || '-',
    version || '-',
    node ?? '-',
    delivery,
    reason ?? '-',
  ])
  return rows.length === 0 ? [] : tableLines(HEADINGS, rows, io)
}
