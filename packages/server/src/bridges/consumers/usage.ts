/**
 * Lists the instance counts of each service, and how recently the service was used on this node.
 * Monitoring uses both for alerts.
 *
 * @module
 */

import type { TrafficState } from '@rollcall/protocol'
import type { Steps } from '@rollcall/runtime'
import { serviceKeyText, type InstancePlane, type ServiceKey } from '../../instances/index.ts'
import type { CallerMemory } from './look-ups.ts'
import { missingService, servicesMeant } from './meanings.ts'
import { OF_SERVICES, STEPS_PER_NAME } from './shares.ts'
import { chainOf, isRemembered, type NameUse, type UsedName } from './use-table.ts'

export interface ServiceUsage extends ServiceKey {
  /** The number of visible instances in each state. A state without instances may be absent. */
  readonly states: Readonly<Partial<Record<TrafficState, number>>>
  /** The time since its last look-up, or 0 while it is watched. Undefined without a consumer. */
  readonly idleS: number | undefined
}

interface LastUse {
  readonly idleS: number
  /**
   * Whether a caller has ever found a service under this name. It tells a lost service from a
   * mistyped name.
   */
  readonly wasFound: boolean
}

/**
 * Lists the services of which the node has a record, followed by the services that disappeared so
 * long ago that only their consumers remember them. The limits on tombstones and on consumers bound
 * the two lists.
 */
export function* usageOf(
  memory: CallerMemory,
  instances: Pick<InstancePlane, 'list'>,
  among: (key: ServiceKey) => boolean,
): Steps<ServiceUsage[]> {
  const uses = yield* lastUses(memory)
  const all: ServiceUsage[] = []
  for (const { env, service, states } of instances.list({ withEmpty: true })) {
    const text = serviceKeyText({ env, service })
    if (among({ env, service })) all.push({ env, service, states, idleS: uses.get(text)?.idleS })
    uses.delete(text)
    yield STEPS_PER_NAME
  }
  for (const { key, idleS, wasFound } of uses.values()) {
    if (wasFound && among(key)) all.push({ ...key, states: {}, idleS })
    yield 1
  }
  return all
}

/** Returns the address of a Eureka client that fetches all services, if there is one. */
export function* eurekaReaderOf({ table, nowS }: CallerMemory): Steps<string | undefined> {
  const isReader = (use: NameUse): boolean => use.protocol === 'eureka' && isRemembered(use, nowS())
  for (const { uses } of table?.subjects(['all']) ?? []) {
    for (const byAddress of uses.values()) {
      for (const [address, first] of byAddress) {
        if (chainOf(first).some(isReader)) return address
        yield 1
      }
    }
  }
  return undefined
}

/**
 * Finds the last use of each service. Callers that fetch all services at once are ignored, because
 * every service would otherwise count as used.
 */
function* lastUses({
  table,
  instances,
  nowS,
}: CallerMemory): Steps<Map<string, LastUse & { readonly key: ServiceKey }>> {
  const uses = new Map<string, LastUse & { readonly key: ServiceKey }>()
  for (const subject of table?.subjects(OF_SERVICES) ?? []) {
    const last = yield* lastUseOf(subject, nowS())
    if (!last) continue
    const known = servicesMeant(instances, subject)
    for (const key of known.length > 0 ? known : [missingService(subject)]) {
      const text = serviceKeyText(key)
      uses.set(text, { key, ...joined(last, uses.get(text)) })
    }
    yield STEPS_PER_NAME
  }
  return uses
}

function* lastUseOf({ uses }: UsedName, nowS: number): Steps<LastUse | undefined> {
  let last: LastUse | undefined
  for (const byAddress of uses.values()) {
    for (const first of byAddress.values()) {
      for (const use of chainOf(first).filter((one) => isRemembered(one, nowS))) {
        // A look-up may be newer than `nowS`, because this scan takes several turns of the event
        // loop.
        const idleS = use.watches > 0 ? 0 : Math.max(0, nowS - use.lastS)
        last = joined({ idleS, wasFound: use.pool === 'services' }, last)
      }
      yield 1
    }
  }
  return last
}

function joined(one: LastUse, other: LastUse = one): LastUse {
  return { idleS: Math.min(one.idleS, other.idleS), wasFound: one.wasFound || other.wasFound }
}
