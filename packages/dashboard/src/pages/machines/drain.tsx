/**
 * The actions that drain all services of a machine, and put them back in service.
 *
 * The page's list of instances may be seconds out of date, for example right after a drain. Each
 * dialog therefore reads the instances again when it opens.
 *
 * @module
 */

import { originalName, type Instance } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { useMay } from '../../live/identity.ts'
import { roll } from '../../live/roll.ts'
import { api } from '../../live/connection.ts'
import { Store } from '../../live/store.ts'
import { drainOf, emptiedBy, returnOf, undoOf, type Override } from '../../model/drain.ts'
import { askAfter, type Plan } from '../../parts/action.tsx'
import { count, some } from '../../parts/text.tsx'
import { Affected } from '../consumers/affected.tsx'
import { NAMES_MAX, override, report } from '../services/drain.tsx'
import { needOf } from '../services/weight.tsx'

/** The changes of an action, split by whether the principal may make them. */
interface Changes {
  readonly hostname: string
  readonly own: readonly Override[]
  /** A sentence about the changes that the principal may not make. Empty if there are none. */
  readonly denied: string
}

/** What this tab has drained on each machine. */
const drains = new Store<ReadonlyMap<string, readonly Override[]>>(new Map())

export function DrainActions({
  hostname,
  instances,
}: {
  readonly hostname: string
  readonly instances: readonly Instance[]
}): ReactNode {
  const may = useMay()
  const mayChange = ({ instance }: Override): boolean => may(needOf(instance))
  const earlier = drains.use().get(hostname) ?? []
  const isUndo = undoOf(instances, earlier).length > 0
  const backOf = (all: readonly Instance[]): Override[] =>
    isUndo ? undoOf(all, earlier) : returnOf(all)
  const button = (
    label: string,
    changesOf: typeof drainOf,
    planOf: typeof drainPlan,
  ): ReactNode => {
    const plan = async (): Promise<Plan> => {
      const all = changesOf((await api().instancesOn(hostname)).instances)
      const others = all.filter((one) => !mayChange(one))
      const denied =
        others.length === 0 ? '' : ` Unchanged, since you may not write them: ${namesOf(others)}.`
      return planOf(label, { hostname, own: all.filter(mayChange), denied })
    }
    const isOffered = changesOf(instances).some(mayChange)
    return isOffered && <button onClick={() => askAfter(label, plan)}>{label}</button>
  }
  return (
    <>
      {button('Drain all', drainOf, drainPlan)}
      {button(isUndo ? 'Undo the drain' : 'Put all back in service', backOf, returnPlan)}
    </>
  )
}

function drainPlan(label: string, { hostname, own, denied }: Changes): Plan {
  const emptied = emptiedBy(own, roll.value?.values() ?? [])
  const names = emptied.map(({ service }) => originalName(service))
  const warning = names.length > 0 ? ` No instance is then up in ${some(names, NAMES_MAX)}.` : ''
  return {
    label,
    effect: `Clients stop sending requests to ${count(own.length, 'instance')} on ${hostname}: ${namesOf(own)}.${warning}${denied}`,
    children: emptied
      .slice(0, NAMES_MAX)
      .map(({ env, service }) => (
        <Affected key={`${env} ${service}`} env={env} service={service} />
      )),
    async run() {
      const applied = await override(own)
      remember(hostname, [...(drains.value.get(hostname) ?? []), ...applied.done])
      return report('Drained', applied, namesOf) + denied
    },
  }
}

function returnPlan(label: string, { hostname, own, denied }: Changes): Plan {
  return {
    label,
    effect: `This puts ${count(own.length, 'instance')} on ${hostname} back in service: ${namesOf(own)}. Instances that are up receive requests again.${denied}`,
    async run() {
      const text = report('Put back', await override(own), namesOf)
      remember(hostname, [])
      return text + denied
    },
  }
}

function remember(hostname: string, done: readonly Override[]): void {
  drains.set(new Map(drains.value).set(hostname, done))
}

function namesOf(overrides: readonly Override[]): string {
  const names = new Set(overrides.map(({ instance }) => originalName(instance.service)))
  return some([...names], NAMES_MAX)
}
