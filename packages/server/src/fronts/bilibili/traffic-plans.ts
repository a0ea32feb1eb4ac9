/**
 * Traffic plans: for each app, the share of calls from one zone to another. The registry passes them
 * to the clients, which apply the weights.
 *
 * @module
 */

import { escapeName, invalidArgument, isObject, parseJsonText } from '@rollcall/protocol'
import { serviceKeyText, type ServiceKey } from '../../operations/index.ts'
import { faultOfName } from '../shared/requests/foreign-names.ts'

/** A plan in the form that clients receive. */
export interface TrafficPlan {
  readonly key: ServiceKey
  /** JSON of `{"clients":{zone:{"zones":{zone:{"weight":n}}}}}`. */
  readonly json: string
}

export type PlanListener = (key: ServiceKey) => void

export class TrafficPlans {
  #plans: ReadonlyMap<string, TrafficPlan> = new Map()
  readonly #listeners = new Set<PlanListener>()

  /** Returns the JSON of the plan of an app, if it has one. */
  get(key: ServiceKey): string | undefined {
    return this.#plans.get(serviceKeyText(key))?.json
  }

  /** Calls `listener` for each app whose plan changes, in the order of the subscriptions. */
  subscribe(listener: PlanListener): () => void {
    this.#listeners.add(listener)
    return () => {
      this.#listeners.delete(listener)
    }
  }

  /** Replaces all plans. Returns the number of apps whose plan has changed. */
  replace(plans: readonly TrafficPlan[]): number {
    const before = this.#plans
    const after = new Map(plans.map((plan) => [serviceKeyText(plan.key), plan]))
    this.#plans = after
    const concerned = [...new Map([...before, ...after])].filter(
      ([text]) => before.get(text)?.json !== after.get(text)?.json,
    )
    for (const [, { key }] of concerned) {
      // Iterate over a copy, since listeners may unsubscribe and subscribe.
      for (const listener of Array.from(this.#listeners)) {
        if (this.#listeners.has(listener)) listener(key)
      }
    }
    return concerned.length
  }
}

/**
 * Parses one plan or a list of plans, each `{appid, env, clients}`. `app_id`, as in the original's
 * files, is also accepted. Throws `invalid_argument` with the reason.
 */
export function parsePlans(text: string): readonly TrafficPlan[] {
  const value = parseJsonText(text, 'The file')
  const plans = (Array.isArray(value) ? value : [value]).map(parsePlan)
  const texts = new Set(plans.map(({ key }) => serviceKeyText(key)))
  if (texts.size < plans.length) throw invalidArgument('an app has two plans in one env')
  return plans
}

function parsePlan(value: unknown, at: number): TrafficPlan {
  const where = `plan ${at}`
  const { appid, app_id: appId, env, clients } = objectIn(value, where)
  const key = {
    env: escapeName(nameIn(env, `${where}.env`)),
    service: escapeName(nameIn(appid ?? appId, `${where}.appid`)),
  }
  const zones = mapObject(clients, `${where}.clients`, parseZones)
  return { key, json: JSON.stringify({ clients: zones }) }
}

function parseZones(value: unknown, where: string): object {
  const { zones } = objectIn(value, where)
  return { zones: mapObject(zones, `${where}.zones`, parseWeight) }
}

function parseWeight(value: unknown, where: string): object {
  const { weight } = objectIn(value, where)
  if (typeof weight === 'number' && Number.isSafeInteger(weight) && weight >= 0) return { weight }
  throw invalidArgument(`${where}.weight is not a whole number >= 0`)
}

function mapObject(
  value: unknown,
  where: string,
  parse: (part: unknown, where: string) => object,
): object {
  const parts = Object.entries(objectIn(value, where))
  return Object.fromEntries(
    parts.map(([zone, part]) => [nameIn(zone, where), parse(part, `${where}.${zone}`)]),
  )
}

function objectIn(value: unknown, where: string): Readonly<Record<string, unknown>> {
  if (isObject(value)) return value
  throw invalidArgument(`${where} is not an object`)
}

function nameIn(value: unknown, where: string): string {
  if (typeof value !== 'string') throw invalidArgument(`${where} is not a string`)
  const fault = faultOfName(value)
  if (fault === undefined) return value
  throw invalidArgument(`${where} has a name that ${fault}`)
}
