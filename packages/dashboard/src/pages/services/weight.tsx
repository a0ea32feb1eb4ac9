/**
 * The weight of an instance with its share of the traffic, and the dialogs that set and reset it.
 *
 * @module
 */

import type { ReactNode } from 'react'
import {
  hasUnequalWeights,
  LISTED_CALLERS_MAX,
  originalName,
  scaleWarningOf,
  shareText,
  type Instance,
  type Need,
  type PatchBody,
  type ServiceView,
} from '@rollcall/protocol'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { useRead } from '../../live/use-read.ts'
import type { ShownInstance } from '../../model/health.ts'
import { withOriginalNames } from '../../model/names.ts'
import { ask, type Plan } from '../../parts/action.tsx'
import { SetByOperator } from '../../parts/instance.tsx'
import { Sentence } from '../../parts/text.tsx'
import { createWarnOnce } from '../../parts/use-warnings.ts'

export interface InstanceWithShare {
  readonly instance: ShownInstance
  readonly share: number | undefined
}

export function Weight({ instance, share }: InstanceWithShare): ReactNode {
  return (
    <>
      {weightOf(instance)}
      {share !== undefined && (
        <span className="soft">
          {' '}
          ({shareText(share)} by weight
          {instance.homeZone && ' from this site'})
        </span>
      )}
      <SetByOperator own={instance.clientValues?.weight} />
    </>
  )
}

/**
 * The weight in a table row. The buttons have short texts to save room, and their accessible labels
 * name the instance.
 */
export function WeightCell({ instance, share }: InstanceWithShare): ReactNode {
  const mayChange = useMay()(needOf(instance)) && instance.service !== 'infra.discovery'
  const buttons = (mayChange ? weightPlans(instance) : []).map((plan) => (
    <button
      key={plan.label}
      className="inline"
      aria-label={`${plan.label} of ${originalName(instance.id)}`}
      onClick={() => ask(plan)}
    >
      {plan.label.split(' ')[0]}
    </button>
  ))
  return (
    <>
      <Weight {...{ instance, share }} />
      <div>{buttons}</div>
    </>
  )
}

/** Names the consumers of a service that may not follow its weights. */
export function IgnoredWeights({ view }: { readonly view: ServiceView }): ReactNode {
  const { env, service, instances, revision } = view
  const isUnequal = hasUnequalWeights(instances)
  const { value } = useRead(
    async () => (isUnequal ? await api().explain({ env, service }) : undefined),
    [env, service, revision],
  )
  const warning = isUnequal ? value?.weightWarning : undefined
  return (
    warning && (
      <p className="notice">
        <Sentence text={warning} />
      </p>
    )
  )
}

export function needOf({ service, env }: Pick<Instance, 'service' | 'env'>): Need {
  return writing('services', service, { env })
}

export function weightPlans(instance: Instance): Plan[] {
  const id = originalName(instance.id)
  const own = instance.clientValues?.weight
  const set = async (patch: PatchBody): Promise<string> => {
    const weight = weightOf(await api().patch(instance, patch))
    return `${id} now has the weight ${weight}. ${await warningOf(instance)}`.trim()
  }
  const warnOnce = createWarnOnce('Change weight')
  const change: Plan = {
    label: 'Change weight',
    effect: `Clients that follow weights divide their requests by weight, which may be a fraction such as 0.1. ${id} keeps the new weight as long as ${instance.persistent ? 'it is registered' : 'its process runs'}.`,
    fields: [{ label: 'Weight', kind: 'fraction', value: weightOf(instance) }],
    async run([text]) {
      const weight = Number(text)
      warnOnce(await scaleWarningsOf(instance, weight))
      return set({ [Number.isInteger(weight) ? 'weight' : 'exactWeight']: weight })
    },
  }
  if (own === undefined) return [change]
  const effect = `${id} gets the weight of its client again, which is ${own}.`
  return [change, { label: 'Reset weight', effect, run: () => set({ resetWeight: true }) }]
}

/** Returns the effect of a weight on each scale, or nothing if all clients use one scale. */
async function scaleWarningsOf(instance: Instance, weight: number): Promise<string[]> {
  const { service, env } = instance
  const [view, usage] = await Promise.all([
    api().service(service, { env }),
    api()
      .consumers(service, { env, limit: LISTED_CALLERS_MAX })
      .catch(() => undefined),
  ])
  const warning = scaleWarningOf(
    instance,
    { weight },
    { ...view, consumers: usage?.consumers ?? [] },
  )
  return warning ? [withOriginalNames(warning.text)] : []
}

/**
 * Returns a warning that names the consumers that ignore the weight. The weight is already saved,
 * so a failure of this read is ignored.
 */
async function warningOf({ env, service, zone, id }: Instance): Promise<string> {
  const explanation = await api()
    .explain({ env, service, zone, id })
    .catch(() => undefined)
  return withOriginalNames(explanation?.weightWarning ?? '')
}

function weightOf({ weight, exactWeight = weight }: Instance): number {
  return exactWeight
}
