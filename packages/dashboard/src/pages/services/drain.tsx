/**
 * Drains some instances of a service, and puts them back.
 *
 * @module
 */

import { originalName, type Instance } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { useMay } from '../../live/identity.ts'
import { roll } from '../../live/roll.ts'
import {
  applyAll,
  drainOf,
  emptiedBy,
  isDrained,
  isService,
  returnOf,
  type OverrideResults,
  type Override,
} from '../../model/drain.ts'
import { ask } from '../../parts/action.tsx'
import { SelectionBar, type Selection } from '../../parts/selection.tsx'
import { count, number, some } from '../../parts/text.tsx'
import { Affected } from '../consumers/affected.tsx'
import { Duplicates, TradedIds } from './duplicates.tsx'
import { needOf } from './weight.tsx'

export const NAMES_MAX = 8

export function useMayDrain(instance: Instance | undefined): boolean {
  const may = useMay()
  return instance !== undefined && isService(instance) && may(needOf(instance))
}

/** The action in the row of an instance. */
export function DrainButton({ instance }: { readonly instance: Instance }): ReactNode {
  const label = isDrained(instance) ? 'Undrain' : 'Drain'
  const askTo = isDrained(instance) ? askToUndrain : askToDrain
  return (
    useMayDrain(instance) && (
      <div>
        <button
          className="inline"
          aria-label={`${label} ${originalName(instance.id)}`}
          onClick={() => askTo([instance])}
        >
          {label}
        </button>
      </div>
    )
  )
}

export function DrainSelected<Row extends Instance>(props: {
  readonly selection: Selection<Row>
}): ReactNode {
  const { rows, clear } = props.selection
  return (
    <SelectionBar selection={props.selection}>
      {!rows.every(isDrained) && <button onClick={() => askToDrain(rows, clear)}>Drain</button>}
      {rows.some(isDrained) && <button onClick={() => askToUndrain(rows, clear)}>Undrain</button>}
    </SelectionBar>
  )
}

function askToDrain(instances: readonly Instance[], onDone?: () => void): void {
  const drain = drainOf(instances)
  const [emptied] = emptiedBy(drain, roll.value?.values() ?? [])
  ask({
    label: 'Drain',
    effect: `Clients stop sending requests to ${count(drain.length, 'instance')}: ${idsOf(drain)}.`,
    warning: emptied && `No instance of ${originalName(emptied.service)} is then up.`,
    children: (
      <>
        <Duplicates drained={instances} />
        <TradedIds drained={instances} />
        {emptied && <Affected env={emptied.env} service={emptied.service} />}
      </>
    ),
    run: () => carryOut('Drained', drain, onDone),
  })
}

function askToUndrain(instances: readonly Instance[], onDone?: () => void): void {
  const back = returnOf(instances)
  ask({
    label: 'Undrain',
    effect: `This puts ${count(back.length, 'instance')} back in service: ${idsOf(back)}. Instances that are up receive requests again.`,
    run: () => carryOut('Put back', back, onDone),
  })
}

async function carryOut(
  verb: string,
  overrides: readonly Override[],
  onDone?: () => void,
): Promise<string> {
  const text = report(verb, await override(overrides), idsOf)
  onDone?.()
  return text
}

export function override(overrides: readonly Override[]): Promise<OverrideResults> {
  const client = api()
  return applyAll(overrides, ({ instance, to }) => client.patch(instance, { statusOverride: to }))
}

/**
 * Returns the message that reports the results. Throws if any override failed, so that the dialog
 * stays open for a retry.
 */
export function report(
  verb: string,
  { done, failed }: OverrideResults,
  namesOf: (overrides: readonly Override[]) => string,
): string {
  if (failed.length === 0) return `${verb} ${count(done.length, 'instance')}.`
  const all = count(done.length + failed.length, 'instance')
  const reasons = [...new Set(failed.map(({ message }) => message))].slice(0, 3).join(' ')
  throw new Error(
    `${verb} only ${number(done.length)} of ${all}. It failed for ${namesOf(failed)}: ${reasons}`,
  )
}

function idsOf(overrides: readonly Override[]): string {
  const ids = overrides.map(({ instance }) => originalName(instance.id))
  return some(ids, NAMES_MAX)
}
