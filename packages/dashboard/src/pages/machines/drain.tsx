/**
 * The actions that drain all services of a machine, and put them back in service. The node selects
 * and changes the instances, as it does for `rollcall drain --machine`.
 *
 * The page's list of instances may be seconds out of date, for example right after a drain. Each
 * dialog therefore reads the instances again when it opens.
 *
 * @module
 */

import {
  durationMsOf,
  MACHINE_GAP_TEXTS,
  originalName,
  type DrainedInstance,
  type DrainedMachine,
  type MachineDrain,
  type MachineView,
} from '@rollcall/protocol'
import { useState, type ReactNode } from 'react'
import { identity, readingSome, useMay } from '../../live/identity.ts'
import { roll } from '../../live/roll.ts'
import { api } from '../../live/connection.ts'
import { drainOf, emptiedBy, isDrained, returnOf } from '../../model/drain.ts'
import { holdChoices } from '../../model/hold-choices.ts'
import { askAfter, type Plan } from '../../parts/action.tsx'
import { count, number, some } from '../../parts/text.tsx'
import { Affected } from '../consumers/affected.tsx'
import { NAMES_MAX, override, report } from '../services/drain.tsx'
import { needOf } from '../services/weight.tsx'
import { DrainNote } from './drain-note.tsx'

/** The choices for a hold. The first is the default. */
const HOLDS = ['4h', '1h', '1d', '7d', 'none']

interface Context {
  readonly label: string
  readonly mayChange: (instance: DrainedInstance) => boolean
  readonly setHasDrained: (hasDrained: boolean) => void
}

export function DrainActions({ machine }: { readonly machine: MachineView }): ReactNode {
  const may = useMay()
  // Offers the undo at once, before the page has read the drained instances.
  const [hasDrained, setHasDrained] = useState(false)
  const mayChange = (instance: DrainedInstance): boolean => may(needOf(instance))
  const own = machine.instances.filter(mayChange)
  const holds = holdsOf(machine)
  const mayHold = may({ ...readingSome('services'), may: 'write' })
  // A machine can get a hold also if it is drained or shut down.
  const lacksHold =
    mayHold && !holds.some(isOwn) && (own.length > 0 || machine.instances.length === 0)
  const button = (label: string, planOf: typeof drainPlan): ReactNode => {
    const plan = async (): Promise<Plan> =>
      planOf(await api().machines.get(machine.name), { label, mayChange, setHasDrained })
    return <button onClick={() => askAfter(label, plan)}>{label}</button>
  }
  return (
    <>
      {lacksHold || own.some((one) => machine.more || !isDrained(one))
        ? button('Drain all', drainPlan)
        : holds.some(isOwn) && mayHold && button('Add a hold', drainPlan)}
      {hasDrained || (holds.length > 0 && mayHold) || machine.drained.some(mayChange)
        ? button('Undo the drain', undoPlan)
        : own.some(isDrained) && button('Put all back in service', returnPlan)}
    </>
  )
}

function drainPlan(machine: MachineView, context: Context): Plan {
  const { name, instances, uncertain, gaps, more } = machine
  const active = instances.filter((one) => !isDrained(one))
  const own = active.filter(context.mayChange)
  const emptied = emptiedBy(drainOf(own), roll.value?.values() ?? [])
  const loss = emptied.length > 0 ? ` No instance is then up in ${namesOf(emptied)}.` : ''
  const left = uncertain.map(({ instance }) => instance).filter((one) => !isDrained(one))
  const warnings = gaps.map((gap) => MACHINE_GAP_TEXTS[gap])
  if (left.length > 0)
    warnings.push(`Not drained, although they may run on this machine: ${namesOf(left)}.`)
  return {
    label: context.label,
    effect: `Clients stop sending requests to ${more ? 'at least ' : ''}${count(own.length, 'instance')} on ${name}${own.length > 0 ? `: ${namesOf(own)}` : ''}.${loss}${deniedText(active, context)} During the hold, whatever registers on the machine is drained too.`,
    fields: [{ label: 'Reason' }, { label: 'Hold', kind: HOLDS }],
    children: (
      <>
        <HoldNotes holds={holdsOf(machine)} />
        {warnings.length > 0 && <p className="caution">{warnings.join(' ')}</p>}
        {emptied.slice(0, NAMES_MAX).map(({ env, service }) => (
          <Affected key={`${env} ${service}`} env={env} service={service} />
        ))}
      </>
    ),
    async run([reason, hold = '']) {
      const options = { reason: reason || undefined, holdMs: durationMsOf(hold) }
      const answer = await api().machines.drain(name, options)
      context.setHasDrained(true)
      return resultText('Drained', answer, context)
    },
  }
}

function undoPlan(machine: MachineView, context: Context): Plan {
  const { name, drained } = machine
  const holds = holdsOf(machine)
  const choices = holdChoices(holds.filter(isOwn), !holds.every(isOwn))
  const own = drained.filter(context.mayChange)
  const names = own.length > 0 ? `: ${namesOf(own)}` : ''
  const hasChoice = choices.length > 1
  return {
    label: context.label,
    effect: `This puts the instances that were drained with ${name} back in service${names}, and ends ${hasChoice ? 'the chosen holds' : 'your hold'}. Instances that were drained separately${hasChoice ? ', or have another hold,' : ''} stay drained.${deniedText(drained, context)}`,
    fields: hasChoice
      ? [{ label: 'Holds to end', kind: choices.map(({ text }, at) => [`${at}`, text]) }]
      : [],
    children: hasChoice && <HoldNotes holds={holds} />,
    async run([chosen = '0']) {
      const answer = await api().machines.undrain(name, choices[Number(chosen)]?.undo)
      context.setHasDrained(false)
      const stays = answer.holds ? ' Another hold stays in force.' : ''
      return resultText('Put back', answer, context) + (answer.gaps.includes('hold') ? '' : stays)
    },
  }
}

function HoldNotes({ holds }: { readonly holds: readonly DrainedMachine[] }): ReactNode {
  return holds.map((hold, at) => (
    <p key={at} className="caution">
      <DrainNote drain={hold} />
    </p>
  ))
}

/** Ends the drains that were set for single instances, which the undo leaves in place. */
function returnPlan({ name, instances }: MachineView, context: Context): Plan {
  const drained = instances.filter(isDrained)
  const own = drained.filter(context.mayChange)
  const denied = deniedText(drained, context)
  return {
    label: context.label,
    effect: `This puts ${count(own.length, 'instance')} on ${name} back in service: ${namesOf(own)}. Instances that are up receive requests again.${denied}`,
    async run() {
      const results = await override(returnOf(own))
      return report('Put back', results, (all) => namesOf(all.map((one) => one.instance))) + denied
    },
  }
}

/** Throws if a permitted change has failed, so that the dialog stays open for a retry. */
function resultText(verb: string, answer: MachineDrain, context: Context): string {
  const { counts, instances, warning } = answer
  const failed = instances.filter(({ outcome }) => outcome === 'failed')
  const own = failed.filter(context.mayChange)
  if (!own[0])
    return `${verb} ${count(counts.changed, 'instance')}.${deniedText(failed, context)}${warning ? ` ${warning}` : ''}`
  const all = count(counts.changed + counts.failed, 'instance')
  throw new Error(
    `${verb} only ${number(counts.changed)} of ${all}. It failed for ${namesOf(own)}: ${own[0].detail}`,
  )
}

function holdsOf({ drains = [] }: MachineView): DrainedMachine[] {
  return drains.filter(({ holdUntilMs }) => holdUntilMs !== undefined)
}

function isOwn({ principal }: DrainedMachine): boolean {
  return principal === undefined || principal === identity.value?.principal
}

function deniedText(instances: readonly DrainedInstance[], { mayChange }: Context): string {
  const others = instances.filter((one) => !mayChange(one))
  return others.length === 0 ? '' : ` Unchanged, since you may not write them: ${namesOf(others)}.`
}

function namesOf(instances: readonly { readonly service: string }[]): string {
  return some([...new Set(instances.map(({ service }) => originalName(service)))], NAMES_MAX)
}
