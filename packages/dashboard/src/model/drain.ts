/**
 * Plans and applies the status overrides that take instances out of service, and put them back.
 *
 * @module
 */

import {
  isReserved,
  trafficStateOf,
  type Instance,
  type InstanceStatus,
  type ServiceRoll,
} from '@rollcall/protocol'
import { upCountOf } from './health.ts'

export interface Override {
  /** The instance as it was before the change. */
  readonly instance: Instance
  readonly to: InstanceStatus | null
}

export interface OverrideResults {
  readonly done: readonly Override[]
  readonly failed: readonly (Override & { readonly message: string })[]
}

/**
 * The number of concurrent requests. A browser opens six connections to a host, and the stream
 * needs one of them.
 */
const AT_ONCE = 4

export function keyOfInstance({
  env,
  service,
  zone,
  id,
}: Pick<Instance, 'env' | 'service' | 'zone' | 'id'>): string {
  return `${env} ${service} ${zone} ${id}`
}

/** Returns false for the registry's own instances, which do not count as services of a machine. */
export function isService({ service }: Instance): boolean {
  return !isReserved(service)
}

export function isDrained({ statusOverride }: Instance): boolean {
  return statusOverride === 'out_of_service'
}

export function drainOf(instances: readonly Instance[]): Override[] {
  return instances
    .filter((instance) => isService(instance) && !isDrained(instance))
    .map((instance) => ({ instance, to: 'out_of_service' }))
}

export function returnOf(instances: readonly Instance[]): Override[] {
  return instances
    .filter((instance) => isService(instance) && isDrained(instance))
    .map((instance) => ({ instance, to: null }))
}

/** Returns the services that have an instance up now, but would have none after the drain. */
export function emptiedBy(
  drain: readonly Override[],
  services: Iterable<ServiceRoll>,
): ServiceRoll[] {
  const lost = new Map<string, number>()
  for (const { instance } of drain) {
    const key = `${instance.env} ${instance.service}`
    if (trafficStateOf(instance) === 'up') lost.set(key, (lost.get(key) ?? 0) + 1)
  }
  return [...services].filter(
    (roll) => (lost.get(`${roll.env} ${roll.service}`) ?? -1) >= upCountOf(roll),
  )
}

/** Tries all overrides, also after a failure. */
export async function applyAll(
  overrides: readonly Override[],
  apply: (override: Override) => Promise<unknown>,
): Promise<OverrideResults> {
  const done: Override[] = []
  const failed: OverrideResults['failed'][number][] = []
  const left = overrides.values()
  const work = async (): Promise<void> => {
    for (const override of left) {
      await apply(override).then(
        () => done.push(override),
        ({ message }: Error) => failed.push({ ...override, message }),
      )
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, work))
  return { done, failed }
}
