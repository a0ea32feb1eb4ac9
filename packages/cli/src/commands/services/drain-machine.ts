/**
 * `rollcall drain --machine` and `undrain --machine`, whose exit code tells a script whether it may
 * go on.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  countText,
  invalidArgument,
  MACHINE_GAP_TEXTS,
  RegistryError,
  shownName,
  type DrainResult,
  type MachineDrain,
} from '@rollcall/protocol'
import type { Call } from '../../action.ts'
import { ifOlder } from '../../errors.ts'
import { sectionLines, withUsed } from '../../io/output.ts'

export type DrainKind = 'drain' | 'undrain'

export interface MachineFlags {
  readonly machine?: string
  readonly allowHidden?: boolean
  readonly allowUncertain?: boolean
}

const OLDER =
  'The node runs a release before 0.7.0, which lacks --machine, so nothing was changed. Upgrade the node, or name each instance by its service and id.'

const RESULTS: Readonly<Record<DrainKind | Exclude<DrainResult['outcome'], 'changed'>, string>> = {
  drain: 'drained',
  undrain: 'undrained',
  unchanged: 'already drained',
  kept: 'keeps its own drain',
  uncertain: 'not drained',
  failed: 'failed',
}

export function withMachineOptions(command: Command, kind: DrainKind): Command {
  command
    .option('--machine <NAME>', 'all instances on the machine with this hostname or IP address')
    .option(
      '--allow-hidden',
      'with --machine: succeed although you may not read all services and machines',
    )
  if (kind === 'undrain') return command
  return command.option(
    '--allow-uncertain',
    'with --machine: succeed although instances that may run on the machine are not drained',
  )
}

/** Drains or undrains a machine, and prints the result. */
export async function changeMachine(
  call: Call<MachineFlags>,
  kind: DrainKind,
  name: string,
): Promise<MachineDrain> {
  if (name === '') throw invalidArgument('--machine is empty; give a hostname or an IP address.')
  if ((call.flags.env ?? call.flags.zone) !== undefined)
    throw invalidArgument('--machine covers all envs and zones; omit --env and --zone.')
  const answer = await call.client.machines[kind](name).catch(ifOlder('precondition_failed', OLDER))
  const rows = answer.instances.map(({ service, id, env, outcome, detail = '-' }) => [
    ...[service, id, env].map(shownName),
    RESULTS[outcome === 'changed' ? kind : outcome],
    detail,
  ])
  const table = withUsed(['SERVICE', 'ID', 'ENV', 'RESULT'], ['REASON'], rows)
  call.print(answer, () => [summary(kind, answer), ...sectionLines(...table, call.io)])
  if (kind === 'drain' && answer.addresses.length === 0)
    call.warn(
      `No IP address is known to belong only to ${answer.name}, so instances were matched only by hostname. Run an agent on the machine, or set its "ip" in the inventory.`,
    )
  return answer
}

function summary(kind: DrainKind, { name, addresses, counts }: MachineDrain): string {
  const ips = addresses.filter((ip) => ip !== name)
  const machine = ips.length > 0 ? `${name} (${ips.join(', ')})` : name
  const changed = `${countText(counts.changed, 'instance')} on ${machine}`
  const others = counts.kept + counts.unchanged
  if (kind === 'drain')
    return `Drained ${changed}${others > 0 ? `; ${others} already drained` : ''}.`
  return `Undrained ${changed}${others > 0 ? `; ${others} still drained` : ''}.`
}

/** Throws `precondition_failed` unless the change has covered all instances of the machine. */
export function checkWholeMachine(
  { name, gaps, counts }: MachineDrain,
  kind: DrainKind,
  flags: MachineFlags,
): void {
  const reasons = gaps.filter((gap) => gap !== 'rights').map((gap) => MACHINE_GAP_TEXTS[gap])
  if (gaps.includes('rights') && !flags.allowHidden)
    reasons.push(`${MACHINE_GAP_TEXTS.rights} Use a token that may, or add --allow-hidden.`)
  if (counts.failed > 0)
    reasons.push(
      `The change failed for ${countText(counts.failed, 'instance')}; fix the listed reason, and repeat the command.`,
    )
  if (counts.uncertain > 0 && !flags.allowUncertain)
    reasons.push(
      `${countText(counts.uncertain, 'other instance')} may run on the machine; drain by service and id, or add --allow-uncertain.`,
    )
  if (reasons.length === 0) return
  const message = `The ${kind} of ${name} may be incomplete. ${reasons.join(' ')}`
  throw new RegistryError('precondition_failed', message, { details: { name, gaps, counts } })
}
