/**
 * `rollcall drain --machine` and `undrain --machine`, whose exit code tells a script whether it may
 * go on.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  countText,
  hasCode,
  invalidArgument,
  LIMITS,
  MACHINE_GAP_TEXTS,
  RegistryError,
  shellWord,
  shownName,
  type DrainedMachine,
  type DrainResult,
  type MachineDrain,
} from '@rollcall/protocol'
import type { Call } from '../../action.ts'
import { ifOlder } from '../../errors.ts'
import { sectionLines, withUsed } from '../../io/output.ts'
import { durationOption } from '../../options/durations.ts'
import { drainedMachineText, endedHoldText } from './drained-machines.ts'

export type DrainKind = 'drain' | 'undrain'

export interface MachineFlags {
  readonly machine?: string
  readonly allowHidden?: boolean
  readonly allowUncertain?: boolean
  readonly onlyWritable?: boolean
  readonly allHolds?: boolean
  readonly hold?: number
  readonly reason?: string
}

/** The options that only `--machine` uses, by their flags. */
const MACHINE_OPTIONS = {
  allowHidden: '--allow-hidden',
  allowUncertain: '--allow-uncertain',
  onlyWritable: '--only-writable',
  allHolds: '--all-holds',
} as const

const DAY_MS = 86_400_000
const WITHOUT_HOLDS =
  'The node runs a release before 0.8.0, which lacks --hold, --reason, --only-writable and --all-holds, so nothing was changed. Upgrade the node, or omit these options.'
const WITHOUT_REASONS =
  'The node runs a release before 0.9.0, which cannot end a single hold, so nothing was changed. Use an upgraded node, or omit --reason if you have no other hold on the machine.'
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
    .option('--only-writable', 'with --machine: only the services that you may write')
  if (kind === 'undrain')
    return command
      .option('--reason <TEXT>', 'with --machine: end only the hold with this reason')
      .option('--all-holds', 'with --machine: also end the holds of other principals')
  return command
    .option(
      '--allow-uncertain',
      'with --machine: succeed although instances that may run on the machine are not drained',
    )
    .addOption(
      durationOption(
        '--hold',
        'with --machine: for this time, or until the undo, also drain whatever registers on it',
      ),
    )
    .option(
      '--reason <TEXT>',
      'with --machine: why the machine is drained; each reason has its own hold',
    )
}

/** Refuses or warns of the options that the drain of a single instance cannot follow. */
export function checkWithoutMachine({ flags, warn }: Call<MachineFlags>): void {
  if ((flags.hold ?? flags.reason) !== undefined)
    throw invalidArgument('--hold and --reason need --machine NAME.')
  for (const [flag, option] of Object.entries(MACHINE_OPTIONS))
    if (flags[flag as keyof typeof MACHINE_OPTIONS])
      warn(`${option} has no effect without --machine.`)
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
  const answer = await send(call, kind, name)
  const rows = answer.instances.map(({ service, id, env, outcome, detail = '-' }) => [
    ...[service, id, env].map(shownName),
    outcome === 'kept' && detail !== '-'
      ? 'stays drained'
      : RESULTS[outcome === 'changed' ? kind : outcome],
    detail,
  ])
  const table = withUsed(['SERVICE', 'ID', 'ENV', 'RESULT'], ['REASON'], rows)
  call.print(answer, () => [
    summary(kind, answer),
    ...(kind === 'drain' ? (answer.holds?.map(drainedMachineText) ?? []) : []),
    ...(answer.endedHolds?.map(endedHoldText) ?? []),
    ...sectionLines(...table, call.io),
  ])
  for (const warning of warningsOf(answer, kind, call.flags)) call.warn(warning)
  return answer
}

async function send(
  { client, flags: { hold: holdMs, reason, onlyWritable, allHolds } }: Call<MachineFlags>,
  kind: DrainKind,
  name: string,
): Promise<MachineDrain> {
  if (holdMs !== undefined && (holdMs < 1_000 || holdMs > LIMITS.holdMaxMs))
    throw invalidArgument(`--hold must be from 1s to ${LIMITS.holdMaxMs / DAY_MS}d.`)
  if ((reason === '' && kind === 'drain') || (reason?.length ?? 0) > LIMITS.statusReasonMaxLength)
    throw invalidArgument(`--reason must have 1 to ${LIMITS.statusReasonMaxLength} characters.`)
  const request =
    kind === 'drain'
      ? client.machines.drain(name, { holdMs, reason, onlyWritable })
      : client.machines.undrain(name, { onlyWritable, allHolds, reason })
  return request.catch(ifOlder('precondition_failed', OLDER)).catch((cause: unknown) => {
    // The values were checked above, so the node does not know these parameters.
    const isUnknown =
      hasCode(cause, 'invalid_argument') && /holdMs|reason|writable|allHolds/.test(cause.message)
    const text = kind === 'undrain' && reason !== undefined ? WITHOUT_REASONS : WITHOUT_HOLDS
    throw isUnknown ? new RegistryError('precondition_failed', text, { cause }) : cause
  })
}

function* warningsOf(answer: MachineDrain, kind: DrainKind, flags: MachineFlags): Iterable<string> {
  const { name, addresses, unconfirmed, holds = [], gaps, warning } = answer
  if (warning !== undefined && !gaps.includes('hold')) yield warning
  if (kind === 'undrain') {
    for (const hold of holds) {
      const cause = gaps.includes('hold') ? '' : whyItStays(hold, flags)
      yield `${drainedMachineText(hold)} That hold stays in force${cause}.`
    }
    return
  }
  if (addresses.length === 0)
    yield `No IP address is known to belong only to ${name}, so instances were matched only by hostname. Run an agent on the machine, or set its "ip" in the inventory.`
  if (unconfirmed)
    yield `The inventory has ${unconfirmed.join(', ')} for ${name}, which its agent does not report. If another machine has that address now, its instances may be drained too; correct "ip" in the inventory.`
  const unless = holds.length > 0 ? ', unless a listed hold covers its service' : ''
  if (flags.hold === undefined)
    yield `A program that registers on ${name} with a new id gets traffic${unless}. To drain it too, add --hold DURATION.`
}

function whyItStays(hold: DrainedMachine, { machine, reason, allHolds }: MachineFlags): string {
  if (reason !== undefined && reason !== (hold.reason ?? '')) return ', since it has another reason'
  // After a rename, the name that the caller has given may no longer reach the hold.
  const withName = hold.name === machine ? '' : `, with --machine ${shellWord(hold.name)}`
  if (!allHolds) return `; --all-holds ends it${withName}`
  return ', since you may not write all its services, or it was set for another name or address; "rollcall doctor" lists each hold with its name'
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
  { name, gaps, counts, warning }: MachineDrain,
  kind: DrainKind,
  flags: MachineFlags,
): void {
  const reasons = gaps
    .filter((gap) => gap !== 'rights')
    .map((gap) => (gap === 'hold' && warning) || MACHINE_GAP_TEXTS[gap])
  if (gaps.includes('rights') && !flags.allowHidden)
    reasons.push(`${MACHINE_GAP_TEXTS.rights} Use a token that may, or add --allow-hidden.`)
  if (counts.failed > 0)
    reasons.push(
      `The change failed for ${countText(counts.failed, 'instance')}; fix the listed reason, and repeat the command. For only your own services, add --only-writable.`,
    )
  if (counts.uncertain > 0 && !flags.allowUncertain)
    reasons.push(
      `${countText(counts.uncertain, 'other instance')} may run on the machine, for example in a container; register each with the metadata rollcall.machine=HOSTNAME, drain it by service and id, or add --allow-uncertain.`,
    )
  if (reasons.length === 0) return
  const message = `The ${kind} of ${name} may be incomplete. ${reasons.join(' ')}`
  throw new RegistryError('precondition_failed', message, { details: { name, gaps, counts } })
}
