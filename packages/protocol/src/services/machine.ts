/**
 * The instances that run on a machine, and the result of draining them.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Instance, Name } from './instance.ts'

const MachineGap = Type.Enum(['rights', 'catalog', 'node', 'site', 'hold'], {
  description:
    "`rights`: the caller may not read all services and machines. `catalog`: the node's inventory is unavailable or stale. `node`: the node is starting or cut off. `site`: the machine belongs to another site. `hold`: the hold could not be stored or ended, and `warning` says why.",
})
export type MachineGap = Static<typeof MachineGap>

const MachineDoubt = Type.Enum(
  [
    'shared_address',
    'similar_name',
    'other_machine',
    'other_site',
    'sent_from_machine',
    'unconfirmed_address',
  ],
  {
    description: 'Why the node cannot tell whether the instance runs on the machine.',
  },
)
export type MachineDoubt = Static<typeof MachineDoubt>

const KEY = { env: Name, service: Name, zone: Name, id: Name }
const MACHINE = {
  name: Type.String({
    description: 'The hostname in the inventory or of the agent; otherwise the requested name.',
  }),
  addresses: Type.Array(Type.String(), {
    description: 'The IP addresses that only this machine has.',
  }),
  unconfirmed: Type.Optional(
    Type.Array(Type.String(), {
      description: "The addresses in the inventory that the machine's agent does not report.",
    }),
  ),
  gaps: Type.Array(MachineGap, {
    description: 'Why instances may be missing. Empty if the answer is complete.',
  }),
}

export const UncertainInstance = Type.Object({ instance: Instance, doubt: MachineDoubt })
export type UncertainInstance = Static<typeof UncertainInstance>

export const DrainedInstance = Type.Object(KEY)
export type DrainedInstance = Static<typeof DrainedInstance>

export const EndedInstance = Type.Object({
  ...KEY,
  at: Type.Integer({ description: 'When it disappeared, in epoch milliseconds.' }),
  reason: Type.Enum(['cancelled', 'evicted', 'hidden'], {
    description: '`evicted`: its heartbeats have stopped. `hidden`: no node reports it any more.',
  }),
})
export type EndedInstance = Static<typeof EndedInstance>

export const DrainedMachine = Type.Object({
  name: Type.String({ description: 'The hostname of the machine, or the address that was given.' }),
  principal: Type.Optional(Type.String({ description: 'Who has drained it, if known.' })),
  subject: Type.Optional(Type.String()),
  user: Type.Optional(Type.String()),
  sinceMs: Type.Integer({ description: 'The start of the drain, in epoch milliseconds.' }),
  reason: Type.Optional(Type.String()),
  holdUntilMs: Type.Optional(
    Type.Integer({
      description: 'Present while a hold is in force: its end, in epoch milliseconds.',
    }),
  ),
  instances: Type.Integer({
    description: 'The number of instances with this drain, including those that have stopped.',
  }),
})
export type DrainedMachine = Static<typeof DrainedMachine>

export const EndedHold = Type.Omit(DrainedMachine, ['instances'])
export type EndedHold = Static<typeof EndedHold>

export const DrainedMachines = Type.Object({
  drains: Type.Array(DrainedMachine, {
    description:
      'By name. A machine has one item for each principal that has drained it, and for each further hold.',
  }),
})

export const MachineView = Type.Object({
  ...MACHINE,
  agent: Type.Optional(Instance),
  endedAgent: Type.Optional(EndedInstance),
  instances: Type.Array(Instance, { description: 'The instances that run on the machine.' }),
  uncertain: Type.Array(UncertainInstance, { description: 'The instances that may run on it.' }),
  ended: Type.Optional(
    Type.Array(EndedInstance, {
      description:
        'The last 1,000 instances that have disappeared from the machine, newest first. The node remembers them for up to two hours. Cancelled instances are listed only if the machine has no instance left. Absent if there are none.',
    }),
  ),
  drained: Type.Array(DrainedInstance, {
    description: 'The instances that an undrain would change, including those that have stopped.',
  }),
  drains: Type.Optional(
    Type.Array(DrainedMachine, {
      description: 'Who has drained the machine. A node of an earlier release omits it.',
    }),
  ),
  more: Type.Boolean({ description: 'Whether a list was cut after 1,000 items.' }),
})
export type MachineView = Static<typeof MachineView>

export const MachineCount = Type.Object({
  name: Type.String({ description: 'The hostname in the inventory or of the agent.' }),
  instances: Type.Integer({ description: 'The number of instances that run on the machine.' }),
  up: Type.Integer({ description: 'The number of those instances that get traffic.' }),
})
export type MachineCount = Static<typeof MachineCount>

export const MachineCounts = Type.Object({
  gaps: MACHINE.gaps,
  machines: Type.Array(MachineCount, { description: 'In no particular order.' }),
})
export type MachineCounts = Static<typeof MachineCounts>

export const MachineName = Type.Object({
  name: Type.Optional(Type.String({ description: 'Absent if the machine is unknown.' })),
})

export const DrainResult = Type.Object({
  ...KEY,
  outcome: Type.Enum(['failed', 'uncertain', 'kept', 'changed', 'unchanged'], {
    description:
      '`uncertain`: not drained, since it may run elsewhere. `kept`: it has a drain of its own, or another hold covers it, so it stays drained after the undo. `unchanged`: an earlier drain of the machine covers it.',
  }),
  detail: Type.Optional(
    Type.String({ description: 'The reason for the outcome, unless it is obvious.' }),
  ),
})
export type DrainResult = Static<typeof DrainResult>

export const DrainCounts = Type.Object({
  failed: Type.Integer(),
  uncertain: Type.Integer(),
  kept: Type.Integer(),
  changed: Type.Integer(),
  unchanged: Type.Integer(),
})

export const MachineDrain = Type.Object({
  ...MACHINE,
  counts: DrainCounts,
  holds: Type.Optional(
    Type.Array(DrainedMachine, { description: 'The holds that are in force after the request.' }),
  ),
  endedHolds: Type.Optional(
    Type.Array(EndedHold, { description: 'The holds that an undo has ended.' }),
  ),
  warning: Type.Optional(
    Type.String({
      description: 'What went wrong with the hold or the reason, or what it cannot cover.',
    }),
  ),
  instances: Type.Array(DrainResult, { description: 'Up to 1,000 instances of each outcome.' }),
})
export type MachineDrain = Static<typeof MachineDrain>
