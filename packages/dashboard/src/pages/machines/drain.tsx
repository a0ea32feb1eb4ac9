/**
 * The actions that drain all services of a machine, and put them back.
 *
 * @module
 */

import { originalName, type Instance } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { useMay, writing } from '../../live/identity.ts'
import { roll } from '../../live/roll.ts'
import { api } from '../../live/connection.ts'
import { Store } from '../../live/store.ts'
import {
  applyAll,
  drainOf,
  emptiedBy,
  returnOf,
  undoOf,
  type Applied,
  type Override,
} from '../../model/drain.ts'
import { ask } from '../../parts/action.tsx'
import { count, number, some } from '../../parts/text.tsx'
import { Affected } from '../consumers/affected.tsx'

const NAMES_MAX = 8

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
  const mayChange = ({ instance: { service, env } }: Override): boolean =>
    may(writing('services', service, { env }))
  const earlier = drains.use().get(hostname) ?? []
  const [drain, undo] = [drainOf(instances), undoOf(instances, earlier)]
  const back = undo.length > 0 ? undo : returnOf(instances)
  const remember = (done: readonly Override[]): void =>
    drains.set(new Map(drains.value).set(hostname, done))
  const denied = (all: readonly Override[]): string => {
    const others = all.filter((override) => !mayChange(override))
    return others.length === 0
      ? ''
      : ` Unchanged, since you may not write them: ${namesOf(others)}.`
  }
  const askToDrain = (): void => {
    const own = drain.filter(mayChange)
    const emptied = emptiedBy(own, roll.value?.values() ?? [])
    const names = emptied.map(({ service }) => originalName(service))
    const warning = names.length > 0 ? ` No instance is then up in ${some(names, NAMES_MAX)}.` : ''
    ask({
      label: 'Drain all',
      effect: `Clients stop sending requests to ${count(own.length, 'instance')} on ${hostname}: ${namesOf(own)}.${warning}${denied(drain)}`,
      children: emptied
        .slice(0, NAMES_MAX)
        .map(({ env, service }) => (
          <Affected key={`${env} ${service}`} env={env} service={service} />
        )),
      async run() {
        const applied = await override(own)
        remember([...(drains.value.get(hostname) ?? []), ...applied.done])
        return report('Drained', applied) + denied(drain)
      },
    })
  }
  const label = undo.length > 0 ? 'Undo the drain' : 'Put all back in service'
  const askToReturn = (): void => {
    const own = back.filter(mayChange)
    ask({
      label,
      effect: `This puts ${count(own.length, 'instance')} on ${hostname} back in service: ${namesOf(own)}. Those that are up receive requests again.${denied(back)}`,
      async run() {
        const text = report('Put back', await override(own))
        remember([])
        return text + denied(back)
      },
    })
  }
  return (
    <>
      {drain.some(mayChange) && <button onClick={askToDrain}>Drain all</button>}
      {back.some(mayChange) && <button onClick={askToReturn}>{label}</button>}
    </>
  )
}

function override(overrides: readonly Override[]): Promise<Applied> {
  const client = api()
  return applyAll(overrides, ({ instance, to }) => client.patch(instance, { statusOverride: to }))
}

function namesOf(overrides: readonly Override[]): string {
  return some(
    [...new Set(overrides.map(({ instance }) => originalName(instance.service)))],
    NAMES_MAX,
  )
}

/** Throws after a failure, so that the dialog stays open for another try. */
function report(verb: string, { done, failed }: Applied): string {
  if (failed.length === 0) return `${verb} ${count(done.length, 'instance')}.`
  const all = count(done.length + failed.length, 'instance')
  const reasons = [...new Set(failed.map(({ message }) => message))].slice(0, 3).join(' ')
  throw new Error(
    `${verb} only ${number(done.length)} of ${all}. It failed for ${namesOf(failed)}: ${reasons}`,
  )
}
